/** The disk of a simulated node. */
import { MemoryJournal } from "../../../protocols/raft/journal.ts";

/** A journal that notes whether its node relies on it. Every node is offered one. */
export class SimulatedJournal extends MemoryJournal {
  #isUsed = false;
  #wasWiped = false;

  /** Whether the node has read or written the journal, and no fault has erased it. */
  get isDurable(): boolean {
    return this.#isUsed && !this.#wasWiped;
  }

  override read(): readonly string[] {
    this.#isUsed = true;
    return super.read();
  }

  override append(line: string): void {
    this.#isUsed = true;
    super.append(line);
  }

  override replace(line: string): void {
    this.#isUsed = true;
    super.replace(line);
  }

  override wipe(): void {
    this.#wasWiped = true;
    super.wipe();
  }
}
