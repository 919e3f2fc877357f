/** The worker that paints the moving parts of the network, so that the page stays responsive. */
import { paint, type Picture } from "./views/paint.ts";

/** A message to the painter: first the canvas, then the changes of each picture. */
export type PainterMessage = { canvas: OffscreenCanvas } | Partial<Picture>;

let context: OffscreenCanvasRenderingContext2D | null = null;
// The first picture that the page sends is complete.
const picture = {} as Picture;

globalThis.onmessage = ({ data }: MessageEvent<PainterMessage>) => {
  if ("canvas" in data) {
    context = data.canvas.getContext("2d");
    return;
  }
  if (context === null) throw new Error("The canvas has no 2D context");
  Object.assign(picture, data);
  paint(context, picture);
  postMessage("painted");
};
