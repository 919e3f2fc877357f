/**
 * Ceiling: the echo of `text_line_stream.ts` on Gyre's pipe, without the
 * node's handlers and replies. The arguments `decode` and `encode` add the
 * checks of Gyre's functions of these names.
 */
import { TextLineStream } from "@std/streams/text-line-stream";
import { Node, type Transport } from "../../lib/core/node/node.ts";
import { decode, encode } from "../../lib/core/rpc/message.ts";
import { serve } from "../../lib/core/stdio/mod.ts";

const parse = Deno.args.includes("decode") ? decode : JSON.parse;
const stringify: typeof encode = Deno.args.includes("encode")
  ? encode
  : JSON.stringify as (value: unknown) => string;

class BareEchoNode extends Node {
  #transport: Transport | undefined;
  #nextMsgId = 0;

  override connect(transport: Transport): void {
    super.connect(transport);
    this.#transport = transport;
  }

  override receive(line: string): void {
    const { src, dest, body: { type, msg_id, echo } } = parse(line);
    const body = {
      type: type + "_ok",
      echo,
      in_reply_to: msg_id,
      msg_id: this.#nextMsgId++,
    };
    this.#transport?.send(stringify({ src: dest, dest: src, body }));
  }
}

await serve(new BareEchoNode(), { lines: new TextLineStream() });
