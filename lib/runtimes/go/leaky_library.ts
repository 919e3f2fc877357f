/** The leak of Maelstrom's Go library, and its fix. */
import type { LeakyLibrary } from "../runtime.ts";

export const leakyLibrary: LeakyLibrary = {
  language: "Go",
  // The linker keeps this name only if the program uses the method.
  mark: "maelstrom/demo/go.(*Node).RPC",
  calls: /\/maelstrom\/demo\/go\.\(\*Node\)\.((?:Sync)?RPC)$/,
  cause: (call = "RPC") =>
    `${call} of Maelstrom's Go library removes its callback only when the reply comes`,
  fix:
    "replace it with a helper that has its own table. A context's timeout doesn't remove the callback",
  details: `# A fix for Maelstrom's Go library

\`RPC\` and \`SyncRPC\` of Maelstrom's Go library remove a callback only when its
reply comes, even if the context has a timeout. Their table is private, so the
code below keeps its own. Your handlers and messages stay as they are.

1. Save the code as \`call.go\`, in the package that sends the requests.
2. Call \`takeReplies(n)\` once, before \`n.Run()\`.
3. Replace \`n.SyncRPC(ctx, dest, body)\` with \`syncRPC(ctx, n, dest, body)\`. It
   returns the same reply and the same errors. Give \`ctx\` a timeout.
4. Replace \`n.RPC(dest, body, callback)\` with
   \`rpc(n, time.Second, dest, body, callback)\`. The callback gets only a reply
   that comes within that time, so allow more than a round trip.

\`\`\`go
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"sync"
	"sync/atomic"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

var pendingCalls sync.Map // a channel for each msg_id
var callCount atomic.Int64

// syncRPC sends a request, and waits for its reply until the context ends.
func syncRPC(ctx context.Context, n *maelstrom.Node, dest string, body any) (maelstrom.Message, error) {
	id, replies, err := startCall(n, dest, body)
	defer pendingCalls.Delete(id) // the line that the library lacks
	if err != nil {
		return maelstrom.Message{}, err
	}
	select {
	case reply := <-replies:
		if err := reply.RPCError(); err != nil {
			return reply, err
		}
		return reply, nil
	case <-ctx.Done():
		return maelstrom.Message{}, ctx.Err()
	}
}

// rpc sends a request. The callback gets its reply, unless the timeout comes first.
func rpc(n *maelstrom.Node, timeout time.Duration, dest string, body any, callback maelstrom.HandlerFunc) error {
	id, replies, err := startCall(n, dest, body)
	go func() {
		defer pendingCalls.Delete(id)
		select {
		case reply := <-replies:
			if err := callback(reply); err != nil {
				log.Printf("callback error: %s", err)
			}
		case <-time.After(timeout):
		}
	}()
	return err
}

func startCall(n *maelstrom.Node, dest string, body any) (int, chan maelstrom.Message, error) {
	// The library counts from 1, and still needs its own ids for the key-value stores.
	id, replies := 1_000_000_000+int(callCount.Add(1)), make(chan maelstrom.Message, 1)
	request := map[string]json.RawMessage{}
	text, err := json.Marshal(body)
	if err == nil {
		err = json.Unmarshal(text, &request)
	}
	if err != nil {
		return id, replies, err
	}
	request["msg_id"] = json.RawMessage(fmt.Sprint(id))
	pendingCalls.Store(id, replies)
	return id, replies, n.Send(dest, request)
}

// takeReplies takes the replies to pending calls out of the input. The library gets all other lines.
func takeReplies(n *maelstrom.Node) {
	lines := bufio.NewScanner(n.Stdin)
	reader, others := io.Pipe()
	n.Stdin = reader
	go func() {
		for lines.Scan() {
			var message maelstrom.Message
			var body maelstrom.MessageBody
			json.Unmarshal(lines.Bytes(), &message) // the library reports a wrong line
			json.Unmarshal(message.Body, &body)
			if replies, ok := pendingCalls.LoadAndDelete(body.InReplyTo); ok {
				replies.(chan maelstrom.Message) <- message
			} else {
				fmt.Fprintln(others, lines.Text())
			}
		}
		others.CloseWithError(lines.Err())
	}()
}
\`\`\`
`,
};
