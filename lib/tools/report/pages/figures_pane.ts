/** The figures of a valid test, beside the limits of its challenge. */
import {
  type CheckedLimit,
  limitedFigures,
  type Summary,
} from "../../diagnosis/analysis/summary.ts";
import { FIGURE_NAMES } from "../../diagnosis/words/gap_words.ts";
import type { Limits } from "../../../testing/maelstrom/challenges.ts";
import { formatThousands } from "../../../util/format_thousands.ts";
import { figureText, missText } from "../text/limits_table.ts";
import { differenceLines, figureLines } from "../text/traffic_lines.ts";
import { pane } from "./first_screen.ts";
import { type Html, markup } from "../../../util/html.ts";

/** The position of the limit on its bar, in %. */
const LIMIT_AT = 70;

export function figuresPane({ figures, limits, traffic }: Summary): Html {
  const { operations, ok, fail, info } = figures;
  const values = limitedFigures(figures);
  const hasLimits = limits.length > 0;
  // The few requests of a short run make these figures meaningless.
  const names = traffic && traffic.operations === undefined
    ? []
    : Object.keys(FIGURE_NAMES) as (keyof Limits)[];
  const rows = names.map((figure) => {
    const limit = limits.find((one) => one.figure === figure);
    return (limit || values[figure] !== undefined) &&
      markup`<tr><td>${FIGURE_NAMES[figure]}</td><td class="number"><b>${
        figureText(figure, values[figure])
      }</b></td>${limit && limitCells(limit)}</tr>`;
  });
  const counts = Object.entries({
    "requests": operations,
    "successful": ok,
    "refused": fail,
    "without a known result": info,
  }).map(([name, count]) =>
    markup`<tr><td>${name}</td><td class="number">${
      formatThousands(count)
    }</td>${hasLimits && markup`<td colspan="2"></td>`}</tr>`
  );
  const missed = limits.filter(({ met }) => !met);
  const reasons = traffic &&
    [
      ...missed.map(({ figure }) => figureLines(figure, traffic)),
      differenceLines(missed, traffic),
    ].map((lines) =>
      lines.length > 0 && markup`<pre>${lines.join("\n")}</pre>`
    );
  return pane(
    "figures",
    markup`<h2>Figures</h2>${
      !hasLimits &&
      markup`<span class="soft">No limits apply to this run.</span>`
    }`,
    markup`<table><tr><th></th><th class="number">this run</th>${
      hasLimits && markup`<th class="number">limit</th><th></th>`
    }</tr>${rows}${counts}</table>${reasons}`,
  );
}

function limitCells(checked: CheckedLimit): Html {
  const { figure, value = 0, limit, met, doubtful } = checked;
  const shade = met ? "valid" : doubtful ? "unknown" : "invalid";
  const width = Math.min(100, Math.round(LIMIT_AT * value / limit));
  return markup`<td class="number">${
    figureText(figure, limit)
  }</td><td class="${shade}"><span class="gauge" style="--value:${width}%;--limit:${LIMIT_AT}%"></span> ${
    met ? "met" : missText(checked)
  }</td>`;
}
