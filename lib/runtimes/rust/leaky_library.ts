/** The leak of the crate `maelstrom-node`, and its fix. */
import type { LeakyLibrary } from "../runtime.ts";

export const leakyLibrary: LeakyLibrary = {
  language: "Rust",
  // The crate's panics name this file, and the linker keeps them only if the program makes calls.
  mark: "maelstrom-node-0.1.6/src/rpc.rs",
  calls: /^maelstrom::(?:\w+::)*(\w+)$/,
  cause: () =>
    "the crate maelstrom-node removes a call from its table only when the reply comes",
  fix:
    "replace its calls with a helper that has its own table. A context's timeout doesn't remove the call",
  details: `# A fix for the crate maelstrom-node

\`call\`, \`call_async\` and \`rpc\` of \`maelstrom-node\` 0.1.6 remove a call from their
table only when its reply comes. After a timeout, the crate drops the future of
\`release_rpc_sender\` without awaiting it. The table is private, so the code
below keeps its own. Your handlers and messages stay as they are.

1. Save the code as \`src/calls.rs\`, and add \`mod calls;\` to \`src/main.rs\`. It needs
   \`cargo add serde_json tokio-context tokio --features tokio/full\`.
2. Replace \`runtime.run()\` with \`calls::run(&runtime)\`.
3. Replace \`runtime.call(ctx, to, request)\` with
   \`calls::call(&runtime, ctx, to, serde_json::json!(request))\`. It returns the
   same reply and the same errors. Give \`ctx\` a timeout. It also replaces
   \`runtime.rpc\` followed by \`done_with\`.
4. Replace \`runtime.call_async(to, request)\` with
   \`calls::call_async(&runtime, to, serde_json::json!(request))?\`.

\`\`\`rust
#![allow(dead_code)]
use maelstrom::{protocol::Message, Error, Result, Runtime};
use serde_json::Value;
use std::{collections::BTreeMap, sync::Mutex};
use tokio::io::{self, AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::sync::oneshot;
use tokio_context::context::Context;

static PENDING: Mutex<BTreeMap<u64, oneshot::Sender<Message>>> = Mutex::new(BTreeMap::new());

/// Removes a call from the table when the call ends, even if its future is dropped.
struct Entry(u64);

impl Drop for Entry {
    fn drop(&mut self) {
        PENDING.lock().unwrap().remove(&self.0);
    }
}

/// Sends a request, and waits for its reply until the context ends.
pub async fn call(runtime: &Runtime, mut ctx: Context, to: impl Into<String>, mut request: Value) -> Result<Message> {
    let entry = Entry(runtime.next_msg_id());
    let (sender, receiver) = oneshot::channel();
    PENDING.lock().unwrap().insert(entry.0, sender);
    request["msg_id"] = entry.0.into();
    runtime.send(to, request).await?;
    let reply = tokio::select! {
        reply = receiver => reply?,
        _ = ctx.done() => return Err(Error::Timeout.into()),
    };
    if reply.body.is_error() {
        return Err(Error::from(&reply.body).into());
    }
    Ok(reply)
}

/// Sends a request, and ignores its reply.
pub fn call_async(runtime: &Runtime, to: impl Into<String>, mut request: Value) -> Result<()> {
    request["msg_id"] = runtime.next_msg_id().into();
    runtime.send_async(to, request)
}

/// Runs the node. It takes the replies to pending calls out of the input, and the crate gets all other lines.
pub async fn run(runtime: &Runtime) -> Result<()> {
    let (reader, mut others) = io::duplex(65536);
    tokio::spawn(async move {
        let mut lines = BufReader::new(io::stdin()).lines();
        while let Some(line) = lines.next_line().await? {
            // The crate reports a wrong line.
            let message: Message = serde_json::from_str(&line).unwrap_or_default();
            let sender = PENDING.lock().unwrap().remove(&message.body.in_reply_to);
            match sender {
                Some(sender) => drop(sender.send(message)),
                None => others.write_all((line + "\\n").as_bytes()).await?,
            }
        }
        io::Result::Ok(())
    });
    runtime.run_with(BufReader::new(reader)).await
}
\`\`\`
`,
};
