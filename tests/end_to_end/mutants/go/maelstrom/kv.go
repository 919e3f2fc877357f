package maelstrom

import (
	"context"
	"encoding/json"
)

// KV is a client of a key-value service.
type KV struct {
	service string
	node    *Node
}

func NewLinKV(node *Node) *KV { return &KV{"lin-kv", node} }
func NewSeqKV(node *Node) *KV { return &KV{"seq-kv", node} }

func (kv *KV) ReadInto(ctx context.Context, key string, target any) error {
	reply, err := kv.node.SyncRPC(ctx, kv.service, map[string]any{"type": "read", "key": key})
	if err != nil {
		return err
	}
	return json.Unmarshal(reply.Body, &struct{ Value any }{target})
}

func (kv *KV) ReadInt(ctx context.Context, key string) (value int, err error) {
	err = kv.ReadInto(ctx, key, &value)
	return value, err
}

func (kv *KV) Write(ctx context.Context, key string, value any) error {
	_, err := kv.node.SyncRPC(ctx, kv.service, map[string]any{"type": "write", "key": key, "value": value})
	return err
}

func (kv *KV) CompareAndSwap(ctx context.Context, key string, from, to any, create bool) error {
	body := map[string]any{"type": "cas", "key": key, "from": from, "to": to, "create_if_not_exists": create}
	_, err := kv.node.SyncRPC(ctx, kv.service, body)
	return err
}
