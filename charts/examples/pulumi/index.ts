import { createDatabase } from "./database";

const shop = createDatabase({ name: "shop", extensions: ["pg_trgm"] });

export const secretName = shop.secret.metadata.name;
