/** The button that copies the link to the run. */
import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useRef } from "preact/hooks";
import { file, isOwn, runState } from "../page/files.ts";
import { writeAddress } from "../page/links.ts";
import { address, interventions, notice, tab } from "../page/model.ts";
import { finishSeeking, waitUntilLoaded } from "../page/run.ts";
import { hasTouchPointer } from "../page/device.ts";
import { SHARE } from "./icons.tsx";

/**
 * Whether the page is served from this computer, so that its links work nowhere
 * else.
 */
const IS_LOCAL = /^(localhost|127\.)/.test(location.hostname);

/** The time for which the button confirms a copy, in ms. */
const CONFIRMATION_MS = 5000;

/**
 * Describes code that the user may expect in the link, but that is missing
 * because it has not been run.
 */
function describeMissingCode(): string | undefined {
  if (runState.value === "changed") return "your last changes";
  const isOther = runState.value === "not running" && isOwn.value &&
    tab.value === "code";
  return isOther ? `“${file.value.name}”, which isn’t running` : undefined;
}

/**
 * Shows a notice after a copy if the link lacks code, or if the button has no
 * room for its own confirmation, as on a phone.
 */
function announceCopy(): void {
  const missing = describeMissingCode();
  if (missing !== undefined) {
    notice.value = {
      tone: "plain",
      text: `The link lacks ${missing}.`,
      details: ["Run the code to share it as it is now."],
    };
  } else if (hasTouchPointer()) {
    notice.value ??= { tone: "plain", text: "Link copied." };
  }
}

/** Copies the link to the run and its current time, or shows it if copying is impossible. */
export function Share(): VNode {
  const isCopied = useSignal(false);
  const showsLink = useSignal(false);
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined);
  const copy = async () => {
    // The address stays that of the previous moment until the run has arrived.
    await waitUntilLoaded();
    await finishSeeking();
    try {
      await writeAddress(interventions.value);
      await navigator.clipboard.writeText(address.value);
    } catch { // the browser has no clipboard, or refuses it
      showsLink.value = true;
      return;
    }
    isCopied.value = true;
    clearTimeout(timer.current);
    timer.current = setTimeout(() => isCopied.value = false, CONFIRMATION_MS);
    announceCopy();
  };
  const text = isCopied.value ? "Link copied" : "Share";
  return (
    <>
      <button
        type="button"
        class="button"
        aria-label={text}
        title={IS_LOCAL
          ? "Copy the link to this moment. It opens on this computer only"
          : "Copy the link to this moment"}
        onClick={copy}
      >
        {isCopied.value ? "✓" : SHARE}
        <span>{text}</span>
      </button>
      {showsLink.value && (
        <label>
          <span class="hidden">Link to this run</span>
          <input
            readOnly
            value={address}
            onFocus={(event) => event.currentTarget.select()}
          />
        </label>
      )}
    </>
  );
}
