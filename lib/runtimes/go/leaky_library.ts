/** The leak of Maelstrom's Go library, and its fix. */
import type { LeakyLibrary } from "../runtime.ts";

export const leakyLibrary: LeakyLibrary = {
  // The linker keeps this name only if the program uses the method.
  mark: "maelstrom/demo/go.(*Node).RPC",
  calls: /\/maelstrom\/demo\/go\.\(\*Node\)\.((?:Sync)?RPC)$/,
  cause: (call = "RPC") =>
    `${call} of Maelstrom's Go library removes its callback only when the reply comes`,
  fix:
    "use Send, and a table of your own with a deadline. A context's timeout doesn't remove the callback",
  details: `# A fix for Maelstrom's Go library

\`RPC\` and \`SyncRPC\` of Maelstrom's Go library remove a callback only when its
reply comes, even if the context has a timeout. Their table is private, so keep
your own, and give \`ctx\` a timeout. If a request has a \`call\`, its handler
answers with \`n.Send(msg.Src, map[string]any{"type": "ack", "call": call})\`. A
client's request has none, and still gets \`Reply\`.

\`\`\`go
var waiting sync.Map
var lastCall atomic.Int64

func call(ctx context.Context, n *maelstrom.Node, dest string, body map[string]any) error {
	id, acked := lastCall.Add(1), make(chan struct{})
	waiting.Store(id, acked)
	defer waiting.Delete(id) // the line that the library lacks
	request := maps.Clone(body) // other goroutines may be sending it, too
	request["call"] = id
	n.Send(dest, request)
	select {
	case <-acked:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func onAck(message maelstrom.Message) error { // n.Handle("ack", onAck)
	var body struct{ Call int64 }
	err := json.Unmarshal(message.Body, &body)
	if acked, ok := waiting.LoadAndDelete(body.Call); ok {
		close(acked.(chan struct{}))
	}
	return err
}
\`\`\`
`,
};
