// The parts of a report that need JavaScript.

/** The height of the code that stays visible below a mark, in px. */
const BELOW_MARK = 40;

/** Fills the player's page with the recording, and shows it. */
async function startPlayer(frame) {
  const read = (id) => {
    const text = atob(document.getElementById(id).textContent);
    const bytes = Uint8Array.from(text, (character) => character.charCodeAt(0));
    const stream = new Blob([bytes]).stream();
    return new Response(stream.pipeThrough(new DecompressionStream("gzip")))
      .text();
  };
  const [page, recording] = await Promise.all([
    read("player-page"),
    read("recording"),
  ]);
  frame.srcdoc = page.replace("START-MS", frame.dataset.startMs)
    .replace("RECORDING", () => recording);
}

/** Copies the code before a button. If the browser refuses, it selects the code instead. */
async function copy(button) {
  const code = button.previousElementSibling;
  try {
    await navigator.clipboard.writeText(code.textContent);
    button.textContent = "Copied";
    setTimeout(() => button.textContent = "Copy", 2000);
  } catch {
    getSelection().selectAllChildren(code);
  }
}

for (const code of document.querySelectorAll(".prose pre")) {
  code.insertAdjacentHTML(
    "afterend",
    '<button class="button small">Copy</button>',
  );
}
for (const button of document.querySelectorAll("button")) {
  button.hidden = false;
  button.onclick = () => copy(button);
}

/** Scrolls the pane of the code until the first mark of its first function is visible. */
function revealMark() {
  const body = document.querySelector("#code .body");
  if (!body) return;
  body.scrollTop = 0;
  const remark = [...body.querySelectorAll(".excerpt:first-of-type .remark")]
    .find(({ offsetParent }) => offsetParent);
  if (!remark) return;
  const { bottom } = body.getBoundingClientRect();
  body.scrollTop = remark.getBoundingClientRect().bottom - bottom + BELOW_MARK;
}

revealMark();
// On a phone, the code of a selected message may be outside the window.
document.querySelector("#messages")?.addEventListener("change", () => {
  revealMark();
  document.querySelector("#code").scrollIntoView({ block: "nearest" });
});

const player = document.getElementById("player");
if (player) startPlayer(player);
