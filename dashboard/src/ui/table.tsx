// Shows rows as a table. On a narrow screen, each row becomes a block with labelled values.
import type { ComponentChildren } from "preact";

export interface Column<T> {
  title: string;
  cell: (row: T) => ComponentChildren;
  /** `main` identifies the row, and `actions` has buttons and no visible title. */
  kind?: "main" | "number" | "actions";
}

interface Props<T> {
  label: string;
  rows: T[];
  columns: Column<T>[];
  keyOf: (row: T, index: number) => string | number;
  /** Replaces a table without rows. */
  empty?: string;
}

export function Table<T>({ label, rows, columns, keyOf, empty }: Props<T>) {
  if (rows.length === 0) return empty ? <p class="empty">{empty}</p> : null;
  return (
    <table aria-label={label}>
      <thead>
        <tr>
          {columns.map(({ title, kind }) => (
            <th key={title} scope="col" class={kind}>
              <span class={kind === "actions" ? "unseen" : ""}>{title}</span>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row, index) => (
          <tr key={keyOf(row, index)}>
            {columns.map(({ title, kind, cell }) => (
              <td key={title} class={kind} data-title={title}>
                {cell(row)}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
