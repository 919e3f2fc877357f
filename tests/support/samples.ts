/** The two sample cases of the exercise. Gyre's output equals theirs, apart from spaces. */

/** Parses lines of JSON. */
export function messagesIn(lines: string): unknown[] {
  return lines.trim().split("\n").map((line) => JSON.parse(line));
}

const withoutSpaces = (lines: string) => `${lines.replaceAll(" ", "")}\n`;

export const SAMPLES = [
  {
    name: "Pending count starts at zero",
    input:
      `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}
{"src":"c1","dest":"n1","body":{"type":"pending_count","msg_id":2}}
`,
    expected: withoutSpaces(
      `{"src": "n1", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1, "msg_id": 0}}
{"src": "n1", "dest": "c1", "body": {"type": "pending_count_ok", "count": 0, "in_reply_to": 2, "msg_id": 1}}`,
    ),
  },
  {
    name: "Fire-and-forget increases pending count",
    input:
      `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2"]}}
{"src":"c1","dest":"n1","body":{"type":"send_fire_forget","msg_id":2,"target":"n2","payload":{"type":"echo","echo":"lost"}}}
`,
    expected: withoutSpaces(
      `{"src": "n1", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1, "msg_id": 0}}
{"src": "n1", "dest": "n2", "body": {"type": "echo", "echo": "lost", "msg_id": 1}}
{"src": "n1", "dest": "c1", "body": {"type": "send_fire_forget_ok", "pending": 1, "in_reply_to": 2, "msg_id": 2}}`,
    ),
  },
];
