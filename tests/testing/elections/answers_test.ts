import { assertEquals } from "@std/assert";
import { Answers } from "../../../lib/testing/elections/answers.ts";

/** Sends messages such as "ab:x", from a to b with type x. Returns which are answers. Those with "!" are lost. */
function findAnswers(conversation: string, gapMs = 0): boolean[] {
  const answers = new Answers();
  return conversation.split(" ").map(([src, dest, , type, lost], i) => {
    const nowUs = i * gapMs * 1000;
    const sent = answers.label({ src: src!, dest: dest!, type: type! }, nowUs);
    if (!lost) answers.noteArrival(sent, nowUs);
    return sent.type !== type;
  });
}

Deno.test("messages of one type alternate between requests and answers", () => {
  assertEquals(findAnswers("ab:x ba:x ab:x ba:x"), [false, true, false, true]);
});

Deno.test("only the first message back is an answer, and only to a message that has arrived", () => {
  assertEquals(findAnswers("ab:x ba:x ba:x"), [false, true, false]);
  for (const other of ["ab:x ba:y ba:x", "ab:x! ba:x", "ab:x bc:x ca:x"]) {
    assertEquals(findAnswers(other).includes(true), false, other);
  }
});

Deno.test("messages that arrive together get one answer each", () => {
  const conversation = "ab:x ab:x ba:x ba:x ba:x";
  assertEquals(findAnswers(conversation).slice(2), [true, true, false]);
  assertEquals(findAnswers(conversation, 100).slice(2), [true, false, false]);
});

Deno.test("a burst of arrivals excuses only the messages that follow it at once", () => {
  const answers = new Answers();
  const request = { src: "a", dest: "b", type: "x" };
  const answersAt = (nowUs: number) =>
    answers.label({ src: "b", dest: "a", type: "x" }, nowUs).type !== "x";
  const arrive = (timesUs: number[]) =>
    timesUs.forEach((nowUs) => answers.noteArrival(request, nowUs));
  arrive([1e6, 1e6, 1e6]);
  assertEquals([1e6, 2e6, 2e6].map(answersAt), [true, true, false]);
  arrive([3e6, 4e6, 4e6]);
  assertEquals([4e6, 4e6, 4e6].map(answersAt), [true, true, false]);
});
