#![allow(dead_code)]
use maelstrom::{kv::KV, protocol::Message, Error, Result, Runtime};
use serde::{Deserialize, Serialize};
use serde_json::{json, Value};
use std::{collections::BTreeMap, fmt, sync::Mutex, time::Duration};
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
pub async fn call(
    runtime: &Runtime,
    mut ctx: Context,
    to: impl Into<String>,
    mut request: Value,
) -> Result<Message> {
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

/// A client of a key-value store. It holds the runtime and the store's id.
#[derive(Clone)]
pub struct Storage(Runtime, &'static str);

pub fn lin_kv(runtime: Runtime) -> Storage {
    Storage(runtime, "lin-kv")
}
pub fn seq_kv(runtime: Runtime) -> Storage {
    Storage(runtime, "seq-kv")
}
pub fn lww_kv(runtime: Runtime) -> Storage {
    Storage(runtime, "lww-kv")
}

impl Storage {
    async fn ask(&self, ctx: Context, request: Value) -> Result<Message> {
        let asking = call(&self.0, ctx, self.1, request);
        tokio::time::timeout(Duration::from_secs(5), asking)
            .await
            .map_err(|_| Error::Timeout)?
    }
}

impl fmt::Display for Storage {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        out.write_str(self.1)
    }
}

#[async_trait::async_trait]
impl KV for Storage {
    async fn get<T: Deserialize<'static> + Send>(&self, ctx: Context, key: String) -> Result<T> {
        let mut reply = self.ask(ctx, json!({"type": "read", "key": key})).await?;
        Ok(T::deserialize(
            reply.body.extra.remove("value").unwrap_or_default(),
        )?)
    }

    async fn put<T: Serialize + Send>(&self, ctx: Context, key: String, value: T) -> Result<()> {
        let request = json!({"type": "write", "key": key, "value": value});
        self.ask(ctx, request).await.map(drop)
    }

    async fn cas<T: Serialize + Deserialize<'static> + Send>(
        &self,
        ctx: Context,
        key: String,
        from: T,
        to: T,
        create: bool,
    ) -> Result<()> {
        let request = json!({"type": "cas", "key": key, "from": from, "to": to, "create_if_not_exists": create});
        self.ask(ctx, request).await.map(drop)
    }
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
                None => others.write_all((line + "\n").as_bytes()).await?,
            }
        }
        io::Result::Ok(())
    });
    runtime.run_with(BufReader::new(reader)).await
}
