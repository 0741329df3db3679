// Names the things that differ between the two repositories of a cluster.

export interface Repository {
  path: string;
  /** The options that make a command act on this repository. */
  options: string[];
  /** What precedes the kind of an operation on this repository. */
  prefix: string;
  kinds: RegExp;
}

export const FIRST: Repository = { path: "/v1/backups", options: [], prefix: "", kinds: /^(backup|restore)/ };

export const SECOND: Repository = {
  path: "/v1/backups/second",
  options: ["--second"],
  prefix: "second-",
  kinds: /^second-/,
};
