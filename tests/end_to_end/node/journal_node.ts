/** A node for process_faults.process_test.ts: a key-value store with a journal in the directory of its argument. */
import { FileJournal } from "../../../lib/protocols/raft/file_journal.ts";
import { linKv, Node } from "../../../lib/mod.ts";
import { serve } from "../../../lib/core/stdio/mod.ts";

const node = new Node();
const [directory] = Deno.args;
linKv(node, { journal: (id) => new FileJournal(`${directory}/${id}`) });
Deno.exit(await serve(node));
