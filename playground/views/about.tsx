/** Tells a new visitor what the page is. */
import type { VNode } from "preact";
import { isRaftDemo } from "../page/raft_demo.ts";
import { isStartPage } from "../page/start_page.ts";

/** The introduction to the start page or to the Raft demo. Other runs have none. */
export function About(): VNode | null {
  if (!isStartPage.value && !isRaftDemo.value) return null;
  return (
    <section class="about" aria-labelledby="about-title">
      <h2 id="about-title">What is this?</h2>
      <p>
        This page simulates servers that work together while things fail.{" "}
        {isStartPage.value ? <AboutReaper /> : <AboutRaft />}
      </p>
      <p>
        Click a node, a line or a message to change it. Put a node into another
        group to cut it off.
      </p>
      <p>
        The nodes are written with Gyre, a TypeScript library for such nodes.
        Under “Code”, you can write your own, also for Fly.io’s “Gossip Glomers”
        exercises.
      </p>
    </section>
  );
}

function AboutReaper(): VNode {
  return (
    <>
      Each blue ring is a request whose callback waits for a reply, and needs
      memory. When the ring runs out, the node’s reaper removes the callback,
      and calls it with a timeout error.
    </>
  );
}

function AboutRaft(): VNode {
  return (
    <>
      These five use Raft, a way to agree on data by electing a leader. The
      client asks any node, which asks the leader. The leader keeps sending
      messages, which refill the orange rings. If one runs out, an election
      begins a new term: the next leader’s time in office.
    </>
  );
}
