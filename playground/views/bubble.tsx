/** The body of the message under the pointer. */
import { layout } from "./stage.ts";
import { pointed, pointedAt } from "./pointed.ts";
import { spaced } from "./unbroken.ts";

export function Bubble() {
  const at = pointedAt.value;
  const message = pointed.value;
  if (at?.at === undefined || message?.m !== at.m) return null;
  const { width, height } = layout.value;
  const { x, y } = at.at;
  const isLeft = x > width / 2;
  const isAbove = y > height / 2;
  return (
    <div
      class="bubble"
      style={{
        [isLeft ? "right" : "left"]: `${(isLeft ? width - x : x) + 14}px`,
        [isAbove ? "bottom" : "top"]: `${isAbove ? height - y : y}px`,
      }}
    >
      <strong>{message.type}</strong> {message.src} → {message.dest}
      <code>{spaced(message.body)}</code>
    </div>
  );
}
