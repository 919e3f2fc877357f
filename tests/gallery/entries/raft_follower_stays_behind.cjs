#!/usr/bin/env node
// $ gyre sim -w lin-kv --nodes 3 --seed 8 --seeds 1 --only-ops 0,2-9,786 --only-faults 1,2,4 --shrink-seconds 0
const node = require("./node.cjs");

const TICK_MS = 200;
const log = [{ term: 0 }];
const values = new Map();
const waiting = new Map();
let term = 0, vote, leader, matched, commit = 0, quietTicks = 0;

function observe(message) {
  if (!(message?.term > term)) return;
  [term, vote, matched] = [message.term, undefined, undefined];
  waiting.clear();
}

function execute({ type, key, value, from, to }) {
  if (type === "write") return void values.set(key, value);
  if (!values.has(key)) return { type: "error", code: 20 };
  if (type === "read") return { value: values.get(key) };
  if (values.get(key) !== from) return { type: "error", code: 22 };
  values.set(key, to);
}

function commitUpTo(index) {
  while (commit < index) {
    const result = execute(log[++commit].request);
    waiting.get(commit)?.(result);
  }
}

// With three nodes, one peer makes a majority.
async function replicate(peer) {
  const [own, end] = [term, log.length - 1];
  // Bug (quoted): a follower that lacks older entries never gets them.
  // Repair: const after = matched[peer] ?? 0;
  const after = Math.max(matched[peer] ?? 0, commit - 3);
  const reply = await node.rpc(peer, {
    type: "append_entries",
    term,
    prev_log_index: after,
    prev_log_term: log[after].term,
    entries: log.slice(after + 1),
    leader_commit: commit,
  });
  observe(reply);
  if (term !== own || !reply.success) return;
  matched[peer] = end;
  if (log[end].term === term) commitUpTo(end);
}

async function askForVote(peer) {
  const reply = await node.rpc(peer, {
    type: "request_vote",
    term,
    last_log_index: log.length - 1,
    last_log_term: log.at(-1).term,
  });
  observe(reply);
  if (reply.term === term && reply.vote_granted) matched ??= {};
}

node.on("request_vote", (request, candidate) => {
  observe(request);
  const lead = request.last_log_term - log.at(-1).term ||
    request.last_log_index - (log.length - 1);
  if (request.term === term && lead >= 0) vote ??= candidate;
  return { term, vote_granted: request.term === term && vote === candidate };
});

node.on("append_entries", (request, sender) => {
  observe(request);
  const { prev_log_index: after, prev_log_term, entries } = request;
  if (request.term < term) return { term, success: false };
  [leader, quietTicks] = [sender, 0];
  if (log[after]?.term !== prev_log_term) return { term, success: false };
  for (const [i, entry] of entries.entries()) {
    if (log[after + 1 + i]?.term === entry.term) continue;
    log.splice(after + 1 + i, Infinity, entry);
  }
  commitUpTo(Math.min(request.leader_commit, after + entries.length));
  return { term, success: true };
});

for (const type of ["read", "write", "cas"]) {
  node.on(type, ({ key, value, from, to }, sender) => {
    const request = { type, key, value, from, to };
    if (!matched) {
      const canForward = leader && !node.peers.includes(sender);
      return canForward
        ? node.rpc(leader, request)
        : { type: "error", code: 11 };
    }
    log.push({ term, request });
    return new Promise((resolve) => waiting.set(log.length - 1, resolve));
  });
}

setInterval(() => {
  if (matched) return node.peers.forEach(replicate);
  // The nodes wait for different times, so that their votes rarely split.
  if (!node.id || ++quietTicks < 3 + 2 * Number(node.id.at(-1))) return;
  [term, vote, quietTicks] = [term + 1, node.id, 0];
  node.peers.forEach(askForVote);
}, TICK_MS);
