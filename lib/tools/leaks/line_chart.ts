/** Draws curves on axes that start at zero. */
import { type Html, markup } from "../../testing/util/html.ts";
import { drawPlot } from "../report/diagram/plot.ts";
import { rounded } from "./amounts.ts";

export type Point = readonly [x: number, y: number];

export interface Curve {
  label: string;
  /** A CSS colour. */
  colour: string;
  points: readonly Point[];
}

/** The data of a chart. */
export interface Chart {
  yTitle: string;
  xTitle: string;
  curves: readonly Curve[];
}

/** The height of the area for the curves, in px. */
const HEIGHT = 220;
/** The width of that area, in the units of a curve's points. */
const WIDTH = 1000;
/** An axis has at most this many steps between its ticks. */
const MAX_STEPS = 7;

/** Maps the values of an axis to fractions of its length. */
interface Scale {
  fractionOf(value: number): number;
  ticks: number[];
}

/** Draws a line chart with a heading and a legend. */
export function drawChart({ yTitle, xTitle, curves }: Chart): Html {
  const drawn = curves.filter(({ points }) => points.length > 0);
  const points = drawn.flatMap((curve) => curve.points);
  const xScale = createScale(points.map(([x]) => x));
  const yScale = createScale(points.map(([, y]) => y));
  const yOf = (value: number) =>
    Math.round((1 - yScale.fractionOf(value)) * HEIGHT);
  const lines = drawn.map(({ colour, points }) => {
    const path = points.map(([x, y]) =>
      `${Math.round(xScale.fractionOf(x) * WIDTH)},${yOf(y)}`
    );
    return `<polyline points="${path.join(" ")}" stroke="${colour}"/>`;
  });
  const plot = drawPlot({
    name: `${yTitle} against ${xTitle}`,
    height: HEIGHT,
    grid: yScale.ticks.map((value) => ({
      y: yOf(value),
      label: rounded(value),
    })),
    ticks: xScale.ticks.map((value, index) => ({
      at: xScale.fractionOf(value),
      label: rounded(value),
      isMinor: index % 2 === 1,
    })),
    // The points of a polyline can't be in %, so this element stretches them.
    shapes: [
      `<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none">`,
      ...lines,
      "</svg>",
    ],
  });
  return markup`<h3>${yTitle}</h3>${drawLegend(drawn)}
<figure>${plot}<figcaption class="axis">${xTitle}</figcaption></figure>`;
}

function drawLegend(curves: readonly Curve[]): Html[] {
  return curves.filter(({ label }) => label !== "").map(({ label, colour }) =>
    markup`<p class="curve" style="color:${colour}">${label}</p>`
  );
}

/** Spans an axis with the values from zero to a round number. */
function createScale(values: readonly number[]): Scale {
  const largest = Math.max(1, ...values);
  // The step between ticks is the smallest of 1, 2, 5 or 10 times a power of
  // ten that needs at most `MAX_STEPS` steps. For values up to 90, it is 20.
  const power = 10 ** Math.floor(Math.log10(largest / MAX_STEPS));
  const factor = [1, 2, 5].find((n) => n * power * MAX_STEPS >= largest) ?? 10;
  const step = factor * power;
  const steps = Math.ceil(largest / step);
  return {
    fractionOf: (value) => value / step / steps,
    ticks: Array.from({ length: steps + 1 }, (_, index) => index * step),
  };
}
