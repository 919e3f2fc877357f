/**
 * Renders the pane of a report that shows a valid test's figures beside the
 * limits of its challenge.
 */
import { formatThousands } from "../../util/format_thousands.ts";
import { type Content, type Html, markup } from "../../../testing/util/html.ts";
import {
  type CheckedLimit,
  limitedFigures,
  type Summary,
} from "../../diagnosis/analysis/summary.ts";
import { FIGURE_NAMES } from "../../diagnosis/words/gap_words.ts";
import {
  FIGURES,
  figureText,
  missText,
  STABLE_LATENCY,
} from "../text/limits_table.ts";
import { differenceLines, figureLines } from "../text/traffic_lines.ts";
import { pane, preformatted } from "./first_screen.ts";

/** The position of the limit on its gauge, in %. */
const LIMIT_AT = 70;

type Measured = Pick<Summary, "figures" | "limits" | "traffic">;

/** Returns the pane, with an explanation of each missed limit. */
export function figuresPane(run: Measured): Html {
  const hasLimits = run.limits.length > 0;
  const remark = hasLimits
    ? ""
    : markup`<span class="soft">No limits apply to this run.</span>`;
  const limitHeadings = hasLimits
    ? markup`<th class="number">limit</th><th></th>`
    : "";
  const rows = [figureRows(run), countRows(run)];
  const reasons = explainMisses(run);
  const hasLatencies = run.figures.stableLatenciesMs && !isShortRun(run);
  const definition = hasLatencies
    ? markup`<p class="soft">${STABLE_LATENCY}</p>`
    : "";
  return pane(
    "figures",
    markup`<h2>Figures</h2>${remark}`,
    markup`<table><tr><th></th><th class="number">this run</th>${limitHeadings}</tr>${rows}</table>${reasons}${definition}`,
  );
}

/** Whether a run has so few requests that its latencies and its messages per operation mean nothing. */
function isShortRun({ traffic }: Measured): boolean {
  return traffic !== undefined && traffic.operations === undefined;
}

function figureRows(run: Measured): Content {
  if (isShortRun(run)) return [];
  const { figures, limits } = run;
  const values = limitedFigures(figures);
  return FIGURES.map((figure) => {
    const limit = limits.find((checked) => checked.figure === figure);
    if (!limit && values[figure] === undefined) return "";
    const name = FIGURE_NAMES[figure];
    const value = figureText(figure, values[figure]);
    const cells = limit ? limitCells(limit) : "";
    return markup`<tr><td>${name}</td><td class="number"><b>${value}</b></td>${cells}</tr>`;
  });
}

function countRows({ figures, limits }: Measured): Html[] {
  const filler = limits.length > 0 ? markup`<td colspan="2"></td>` : "";
  return Object.entries({
    "requests": figures.operations,
    "successful": figures.ok,
    "refused": figures.fail,
    "without a known result": figures.info,
  }).map(([name, count]) => {
    const value = formatThousands(count);
    return markup`<tr><td>${name}</td><td class="number">${value}</td>${filler}</tr>`;
  });
}

function explainMisses({ limits, traffic }: Measured): Content {
  if (!traffic) return [];
  const missed = limits.filter(({ met }) => !met);
  return [
    ...missed.map(({ figure }) => figureLines(figure, traffic)),
    differenceLines(missed, traffic),
  ].map(preformatted);
}

function limitCells(checked: CheckedLimit): Html {
  const { figure, value = 0, limit, met } = checked;
  const text = figureText(figure, limit);
  const width = Math.min(100, Math.round(LIMIT_AT * value / limit));
  const gauge =
    markup`<span class="gauge" style="--value:${width}%;--limit:${LIMIT_AT}%"></span>`;
  const shade = shadeOf(checked);
  const verdict = met ? "met" : missText(checked);
  return markup`<td class="number">${text}</td><td class="${shade}">${gauge} ${verdict}</td>`;
}

function shadeOf({ met, doubtful }: CheckedLimit): string {
  if (met) return "valid";
  return doubtful ? "unknown" : "invalid";
}
