// Challenge 5b: each log is a list in lin-kv.
package main

import (
	"context"
	"encoding/json"
	"log"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

type server struct {
	node *maelstrom.Node
	kv   *maelstrom.KV
}

type sendRequest struct {
	Key string `json:"key"`
	Msg int    `json:"msg"`
}

type offsetsRequest struct {
	Offsets map[string]int `json:"offsets"`
}

type listRequest struct {
	Keys []string `json:"keys"`
}

func main() {
	n := maelstrom.NewNode()
	s := &server{node: n, kv: maelstrom.NewLinKV(n)}

	n.Handle("send", s.handleSend)
	n.Handle("poll", s.handlePoll)
	n.Handle("commit_offsets", s.handleCommit)
	n.Handle("list_committed_offsets", s.handleList)

	if err := n.Run(); err != nil {
		log.Fatal(err)
	}
}

func (s *server) handleSend(msg maelstrom.Message) error {
	var body sendRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}

	offset, err := s.append(body.Key, body.Msg)
	if err != nil {
		return err
	}

	return s.node.Reply(msg, map[string]any{"type": "send_ok", "offset": offset})
}

func (s *server) handlePoll(msg maelstrom.Message) error {
	var body offsetsRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}

	msgs := make(map[string][][]int)
	for key, start := range body.Offsets {
		entries, err := s.entries(key, start)
		if err != nil {
			return err
		}
		msgs[key] = entries
	}

	return s.node.Reply(msg, map[string]any{"type": "poll_ok", "msgs": msgs})
}

func (s *server) handleCommit(msg maelstrom.Message) error {
	var body offsetsRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}

	for key, offset := range body.Offsets {
		s.commit(key, offset)
	}

	return s.node.Reply(msg, map[string]any{"type": "commit_offsets_ok"})
}

func (s *server) handleList(msg maelstrom.Message) error {
	var body listRequest
	if err := json.Unmarshal(msg.Body, &body); err != nil {
		return err
	}

	offsets := make(map[string]int)
	for _, key := range body.Keys {
		if offset, err := s.kv.ReadInt(context.Background(), "commit-"+key); err == nil {
			offsets[key] = offset
		}
	}

	return s.node.Reply(msg, map[string]any{
		"type":    "list_committed_offsets_ok",
		"offsets": offsets,
	})
}

func (s *server) load(key string) ([]int, error) {
	values := []int{}
	err := s.kv.ReadInto(context.Background(), "log-"+key, &values)
	if err != nil && maelstrom.ErrorCode(err) != maelstrom.KeyDoesNotExist {
		return nil, err
	}
	return values, nil
}

// append adds a value to a log, and returns its offset.
func (s *server) append(key string, value int) (int, error) {
	for {
		values, err := s.load(key)
		if err != nil {
			return 0, err
		}

		updated := append(values, value)
		err = s.kv.CompareAndSwap(context.Background(), "log-"+key, values, updated, true)
		if maelstrom.ErrorCode(err) == maelstrom.PreconditionFailed {
			continue
		}

		return len(updated) - 1, err
	}
}

func (s *server) entries(key string, start int) ([][]int, error) {
	values, err := s.load(key)
	if err != nil {
		return nil, err
	}

	result := [][]int{}
	for offset, value := range values {
		if offset >= start {
			result = append(result, []int{offset, value})
		}
	}
	return result, nil
}

// commit never moves an offset backwards.
func (s *server) commit(key string, offset int) {
	ctx := context.Background()
	for {
		old, err := s.kv.ReadInt(ctx, "commit-"+key)
		if err == nil && old >= offset {
			return
		}
		if s.kv.CompareAndSwap(ctx, "commit-"+key, old, offset, true) == nil {
			return
		}
	}
}
