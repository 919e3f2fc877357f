/** Type tests of `rpc` and `send`: calls that must compile, and their results. `deno check` verifies them. */
// deno-lint-ignore-file no-explicit-any -- programs use it, too
import {
  type AnyNode,
  type Body,
  type BodyIds,
  Node,
  type ReplyFields,
  type ReplyOf,
  type RequestBody,
  type RequestType,
  type RpcCallback,
  type RpcCaller,
  type RpcOptions,
  type SendBody,
  type Untyped,
  type WithoutProtocol,
} from "../../../lib/mod.ts";

interface Store {
  read: { request: { key: string }; reply: { value: number } };
  add: {
    request: { terms: number[] };
    reply: { value: number; count: number };
  };
}
type Value = { value: number };
type ReadOk = Value & { type: string } & BodyIds;

type Same<A, B> = (<X>() => X extends A ? 1 : 2) extends
  (<X>() => X extends B ? 1 : 2) ? true : false;

/** `typeOf(value).is<T>(true)` compiles only if the value has exactly the type `T`. */
declare function typeOf<A>(value: A): { is<B>(isSame: Same<A, B>): void };

const read = { type: "read", key: "x" } as const;

Deno.test("types: without a protocol, the type argument of rpc is the reply", () => {
  void (async <R>(
    node: Node,
    any: AnyNode,
    callback: RpcCallback<Value & Body>,
  ) => {
    typeOf(await node.rpc("n2", read)).is<Body>(true);
    typeOf(await any.rpc("n2", read)).is<Body>(true);
    typeOf(await node.rpc<Value>("n2", read)).is<Value & Body>(true);
    typeOf(await any.rpc<Value>("n2", read)).is<Value & Body>(true);
    typeOf(await node.rpc<R>("n2", read)).is<R & Body>(true);
    typeOf(await node.rpc<any>("n2", read)).is<any>(true);
    typeOf(await node.rpc<unknown>("n2", read)).is<Body>(true);
    node.rpc(
      "n2",
      read,
      (_, reply) => typeOf(reply).is<Body | undefined>(true),
    );
    typeOf(node.rpc("n2", read, callback)).is<number>(true);
    const inferred: Value = await node.rpc("n2", read);
    const { value } = await node.rpc("n2", read);
    typeOf(value).is<unknown>(true);
    return inferred;
  });
});

Deno.test("types: with a protocol, the type argument of rpc is the request's type", () => {
  void (async (
    node: Node<Store>,
    either: RequestBody<Store, keyof Store>,
    callback: RpcCallback<Value>,
  ) => {
    typeOf(await node.rpc("n2", { type: "read", key: "x" })).is<ReadOk>(true);
    typeOf(await node.rpc<"read">("n2", read)).is<ReadOk>(true);
    typeOf(await node.rpc("n2", either)).is<ReplyOf<Store, keyof Store>>(true);
    node.rpc(
      "n2",
      read,
      (_, reply) => typeOf(reply).is<ReadOk | undefined>(true),
    );
    node.rpc("n2", { type: "read", key: "x" }, callback);
    node.rpc("n2", read, (_, reply: ReadOk | undefined) => reply);
    node.send<"read">("n2", read);
    node.send("n2", either);
    const annotated: Value = await node.rpc("n2", { type: "add", terms: [] });
    // @ts-expect-error the protocol defines the reply
    node.rpc<Value>("n2", read);
    // @ts-expect-error the request has another type
    node.rpc<"add">("n2", read);
    return annotated;
  });
});

Deno.test("types: a cast sends a request that the protocol lacks", () => {
  void (async (node: Node<Store>) => {
    (await node.rpc("n2", {} as never)).other;
    (await node.rpc<Value>("n2", {} as never)).value.toFixed();
    (await node.rpc("n2", {} as any)).value.toFixed();
    node.send("n2", {} as never);
    node.send("n2", {} as any);
    const inferred: { other: 1 } = await node.rpc("n2", {} as never);
    return inferred;
  });
});

Deno.test("types: generic functions can call rpc and send", () => {
  void (<P, T extends RequestType<P>>(
    node: Node<P>,
    body: RequestBody<P, T>,
    callback: RpcCallback<ReplyOf<P, T>>,
  ): Promise<ReplyOf<P, T>>[] => {
    node.send("n2", body);
    node.send<T>("n2", body);
    node.rpc("n2", body, callback);
    const reply = node.rpc("n2", body);
    return [reply, node.rpc("n2", body), node.rpc<T>("n2", body)];
  });
  void (async <T extends keyof Store>(
    node: Node<Store>,
    body: RequestBody<Store, T>,
    callback: RpcCallback<ReplyOf<Store, T>>,
  ): Promise<ReplyFields<Store, T>> => {
    node.send("n2", body);
    node.rpc("n2", body, callback);
    const reply = await node.rpc("n2", body);
    reply.type.length;
    return reply;
  });
  void (async <P, R>(
    node: Node<P>,
    body: WithoutProtocol<P, SendBody>,
    callback: RpcCallback<R & Body>,
  ): Promise<R & Body> => {
    node.send("n2", body);
    node.rpc("n2", body, callback);
    (await node.rpc("n2", body)).other;
    (await node.rpc<Value>("n2", body)).value.toFixed();
    return node.rpc<R>("n2", body);
  });
  void ((node: Node | AnyNode) => node.send("n2", read));
  void (<N extends AnyNode>(node: N): Promise<Value> =>
    node.rpc<Value>("n2", read));
  void (<P>(node: Node<P, Untyped>): Promise<Body> => node.rpc("n2", read));
  void (<P>(node: Node<P>): [RpcCaller, AnyNode] => [node, node]);
  void ((node: Node<Store>): [RpcCaller, AnyNode] => [node, node]);
  void ((node: Node<Store>): { send(dest: string, body: SendBody): number } =>
    node);
});

Deno.test("types: subclasses can override rpc and send", () => {
  void class<H, A> extends Node<H, A> {
    override send(dest: string, body: SendBody): number {
      return super.send(dest, body as never);
    }
    override rpc(dest: string, body: SendBody, ...rest: any[]): any {
      return super.rpc(dest, body as never, ...rest);
    }
  };
  void class extends Node<Store> {
    override send(dest: string, body: SendBody): number {
      return super.send(dest, body as never);
    }
  };
  void class extends Node<Store> {
    override send<T extends keyof Store>(
      dest: string,
      body: RequestBody<Store, T>,
    ): number {
      return super.send(dest, body);
    }
  };
  void class extends Node<Store> {
    override send(dest: string, body: RequestBody<Store, keyof Store>): number {
      return super.send(dest, body);
    }
    override rpc(
      dest: string,
      body: RequestBody<Store, keyof Store>,
      ...rest: any[]
    ): any {
      return super.rpc(dest, body, ...rest);
    }
  };
  void ((node: Node<Store>) =>
    node.send = (_: string, _body: typeof read) => 1);
  void class extends Node {
    override send(...args: Parameters<Node["send"]>): number {
      return super.send(...args);
    }
  };
  void class extends Node<Store> {
    override send(...args: Parameters<Node<Store>["send"]>): number {
      return super.send(...args);
    }
  };
  void ((node: Node<Store>) => node.rpc.bind(node)("n2", read));
  void class<P> extends Node<P> {
    override rpc<R = Body>(
      dest: string,
      body: WithoutProtocol<P, SendBody>,
      options?: RpcOptions,
    ): Promise<R & Body>;
    override rpc<R = Body>(
      dest: string,
      body: WithoutProtocol<P, SendBody>,
      callback: RpcCallback<R & Body>,
      options?: RpcOptions,
    ): number;
    override rpc<T extends RequestType<P>>(
      dest: string,
      body: RequestBody<P, T>,
      options?: RpcOptions,
    ): Promise<ReplyOf<P, T>>;
    override rpc<T extends RequestType<P>>(
      dest: string,
      body: RequestBody<P, T>,
      callback: RpcCallback<ReplyOf<P, T>>,
      options?: RpcOptions,
    ): number;
    override rpc(dest: string, body: unknown, ...rest: any[]): unknown {
      return super.rpc(dest, body as never, ...rest);
    }
  };
});
