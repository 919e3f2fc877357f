/** The event loop of a simulated process that uses stdin and stdout. */
import type { PipesWorld } from "./pipes_world.ts";

type Task = () => void;

/**
 * Holds callbacks until the simulation lets the process run one. As in a real
 * event loop, completed I/O and timers come before immediates.
 */
export class TaskQueue {
  readonly #world: PipesWorld;
  readonly #completions: Task[] = [];
  readonly #immediates: Task[] = [];
  #timerCount = 0;
  #isClosed = false;

  constructor(world: PipesWorld) {
    this.#world = world;
  }

  /** Whether no task is ready to run. Timers that are not yet due don't count. */
  get isEmpty(): boolean {
    return this.#completions.length === 0 && this.#immediates.length === 0;
  }

  /** The number of timers that have neither run nor been cancelled. */
  get timerCount(): number {
    return this.#timerCount;
  }

  /** Whether the queue ignores new tasks, because the process has ended. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Adds the callback of a write, a timer or a signal. */
  addCompletion(task: Task): void {
    this.#add(this.#completions, task);
  }

  /**
   * Adds a callback for the next turn of the event loop, like `setImmediate`.
   */
  addImmediate(task: Task): void {
    this.#add(this.#immediates, task);
  }

  /**
   * Sets a timer. The returned function cancels it, even if its task is already
   * queued.
   */
  setTimer(task: Task, delayMs: number): () => void {
    this.#timerCount++;
    let isArmed = true;
    const disarm = () => {
      if (isArmed) this.#timerCount--;
      isArmed = false;
    };
    const fire = () => {
      if (!isArmed) return;
      disarm();
      task();
    };
    const cancelWorldTimer = this.#world.setTimer(
      () => this.addCompletion(fire),
      delayMs,
    );
    return () => {
      disarm();
      cancelWorldTimer();
    };
  }

  /** Runs the next task, if there is one. */
  runNext(): void {
    const task = this.#completions.shift() ?? this.#immediates.shift();
    task?.();
  }

  /** Ignores all tasks that are added from now on. */
  close(): void {
    this.#isClosed = true;
  }

  #add(queue: Task[], task: Task): void {
    if (this.#isClosed) return;
    queue.push(task);
    this.#world.wake();
  }
}
