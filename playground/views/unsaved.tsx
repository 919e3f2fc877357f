/** The warning about edits that the browser could not store. */
import type { VNode } from "preact";
import { unsavedFiles } from "../page/files.ts";
import { Download } from "./file_name.tsx";

/** Shows the warning for as long as any file is unsaved, and offers each such file as a download. */
export function UnsavedWarning(): VNode | null {
  if (unsavedFiles.value.length === 0) return null;
  return (
    <div class="unsaved row" role="alert">
      <p>
        <b>Your browser can’t save your code:</b>{" "}
        its storage is full or blocked. Save the code to disk before you leave
        this page.
      </p>
      {unsavedFiles.value.map((file) => (
        <Download key={file.id} file={file}>
          Save “{file.name}” to disk
        </Download>
      ))}
    </div>
  );
}
