// Fills the player's page with the recording, and shows it.
(async () => {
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
  const frame = document.getElementById("player");
  frame.srcdoc = page.replace("START-MS", frame.dataset.startMs)
    .replace("RECORDING", () => recording);
})();
