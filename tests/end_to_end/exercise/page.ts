/** A page in the layout of the exercise, as it looks when pasted. */
import { SAMPLES } from "../../support/samples.ts";

export const PAGE = `TASK
Response: {"type": "pending_count_ok"}Sample Test Cases
${
  SAMPLES.map(({ name, input, expected }) =>
    `${name}Timeout: 5000ms\nInput\n${input}Expected Output\n${expected}`
  ).join("")
}Hints
Hint 1▾
Look at the clock
main.py
1
2
# TODO`;
