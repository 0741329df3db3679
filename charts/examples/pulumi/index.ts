import { createDatabase } from "./database";

// This database gets the instance postgres-shop for itself.
const shop = createDatabase({ name: "shop", extensions: ["pg_trgm"] });

// These databases share the instance postgres-shared. Neither application can connect to the other's database.
const blog = createDatabase({ name: "blog", instance: "postgres-shared", extensions: ["citext"] });
const wiki = createDatabase({ name: "team_wiki", owner: "wiki", instance: "postgres-shared" });

export const secretName = shop.secret.metadata.name;
export const blogSecretName = blog.secret.metadata.name;
export const wikiSecretName = wiki.secret.metadata.name;
