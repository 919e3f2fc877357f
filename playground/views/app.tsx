/** The layout of the page: everything fits into the window. */
import type { VNode } from "preact";
import { explained } from "../page/documentation.ts";
import { attempt } from "../page/lesson.ts";
import { drawer, lesson, menuOpen, type PanelTab, tab } from "../page/model.ts";
import { Documentation } from "./documentation.tsx";
import { classNames } from "./elements.ts";
import { LessonPanel } from "./lesson.tsx";
import { Lessons } from "./lessons.tsx";
import { Network } from "./network.tsx";
import { Panel } from "./panel.tsx";
import { Player } from "./player.tsx";
import { SetupDrawer } from "./setup.tsx";
import { Story } from "./story.tsx";
import { Top } from "./top.tsx";

/** The tabs with wide tables, which get more room on a large screen. */
const TABLES: readonly PanelTab[] = ["logs", "messages"];

/** The playground's root component. */
export function App(): VNode {
  const side = sidePanel();
  return (
    <div
      class={classNames({
        page: true,
        "with-side": side !== undefined,
        "with-code": tab.value === "code",
        "with-wide": tab.value === "code" || tab.value === "diagram",
        "with-table": TABLES.includes(tab.value),
        "with-lesson": lesson.value !== undefined,
      })}
      onPointerDown={(event) => {
        if (!isInside(event, ".drawer, .top")) drawer.value = undefined;
      }}
      onClick={(event) => {
        // A click closes the open menu, except in the parts where clicks open
        // menus.
        if (!isInside(event, ".stage, .messages")) menuOpen.value = false;
      }}
    >
      <Top />
      {drawer.value === "lessons" && <Lessons />}
      {drawer.value === "setup" && <SetupDrawer />}
      <main>
        <div class="middle">
          <Story />
          <Network />
        </div>
        {side}
        <Panel />
      </main>
      <Player />
    </div>
  );
}

/** Returns the documentation while the user reads it, and otherwise the lesson. */
function sidePanel(): VNode | undefined {
  if (tab.value === "code" && explained.value !== undefined) {
    return <Documentation name={explained.value} />;
  }
  if (lesson.value === undefined) return undefined;
  return <LessonPanel lesson={lesson.value} key={attempt.value} />;
}

/**
 * Whether an event happened inside an element that matches the selector. This
 * uses the event's path, because the target may have been removed since, as the
 * entry of a menu is.
 */
function isInside(event: Event, selector: string): boolean {
  return event.composedPath()
    .some((target) => target instanceof Element && target.matches(selector));
}
