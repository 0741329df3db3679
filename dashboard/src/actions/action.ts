// Describes an action of an operator: its preconditions, its impact and the equivalent command.
import type { Request } from "../api/requests";

/** `holds` is undefined while the agent is checking the condition. */
export type Condition = [holds: boolean | undefined, ifMet: string, ifNotMet: string];

export interface Action {
  verb: string;
  conditions: Condition[];
  interruption: string;
  /** The arguments of the equivalent `tamada` command; empty if there is none. */
  command: string[];
  request: Request;
  /** The message after a success. By default, it is the agent's response. */
  outcome?: string;
  /** Whether the action deletes or revokes something. */
  destructive?: boolean;
  /** What the operator must type to confirm an action that deletes data. */
  confirmation?: [description: string, text: string];
}

export function shellWord(word: string): string {
  return /^[\w.,:=/-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

export function shellLine(words: string[]): string {
  return ["tamada", ...words].map(shellWord).join(" ");
}
