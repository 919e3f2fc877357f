/**
 * Adds a link to the list of runs to a report that `gyre serve` sends. The
 * stored file has none, because it also opens without a server.
 */
import { Buffer } from "node:buffer";
import { escape } from "../../../testing/util/html.ts";

const HEADER = { start: '<header class="top">', end: "</header>" };
/** Hides the link in a copy that the reader has saved from the browser. */
const HIDE_ELSEWHERE = `<script>{
const link = document.currentScript.previousElementSibling;
link.hidden = link.dataset.host !== location.host;
}</script>`;

/**
 * Returns a report with the link at the end of its header. Any other page stays
 * as it is.
 *
 * @param host The server's name and port, as the browser has sent them.
 */
export function withListLink(page: Buffer, host: string): Buffer {
  const start = page.indexOf(HEADER.start);
  const end = start === -1 ? -1 : page.indexOf(HEADER.end, start);
  if (end === -1) return page;
  // The report of an earlier version has no rule for the link in its styles.
  const link = `<a href="/" data-host="${
    escape(host)
  }" style="margin-left:auto">All runs</a>`;
  return Buffer.concat([
    page.subarray(0, end),
    Buffer.from(link + HIDE_ELSEWHERE),
    page.subarray(end),
  ]);
}
