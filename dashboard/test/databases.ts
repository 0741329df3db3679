// Checks the Databases view and the Connect panel against a mock agent.
// Run dashboard/build first, and then: npm run browse-databases. Screenshots go to target/.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import type { Connection, Database } from "../src/api/types.ts";
import { mockAgent } from "./agent.ts";
import { choose, confirm, HOSTILE, launchChromium, look, openTab, press, see } from "./pages.ts";
import { SHOP, SHOP_DETAILS } from "./samples.ts";

const DATABASES: Database[] = [
  { ...SHOP, name: HOSTILE, state: "unmanaged", applications: [], attachments: [] },
  { ...SHOP, name: "old", state: "disabled", applications: [], attachments: [], drop_at: "2027-02-10T14:30:00Z" },
  SHOP,
];
const CA = "-----BEGIN CERTIFICATE-----\nMIIB+/==\n-----END CERTIFICATE-----\n";
const urlOf = (user: string) =>
  `postgresql://${user}:hush${user}@db1:5432,db2:5432/shop?target_session_attrs=read-write`;

function connection(user: string): Connection {
  return {
    variables: { DATABASE_URL: urlOf(user), DB_PASSWORD: `hush${user}` },
    jdbc_urls: { DATABASE_URL: `jdbc:postgresql://db1:5432,db2:5432/shop?user=${user}&password=hush${user}` },
    drivers: Object.fromEntries(["psycopg", "node-postgres"].map((name) => [name, `connect("${urlOf(user)}")`])),
    ca_certificate: CA,
    notes: ["The URLs verify the server."],
  };
}

let requests = 0;
let generation = "a";
const agent = await mockAgent(({ url, method }) => {
  if (!url.startsWith("/v1/databases")) return undefined;
  requests++;
  if (url.endsWith("/undrop")) return [409, { detail: "The database old has been dropped." }];
  if (url.endsWith("/rotate")) generation = "b";
  if (method !== "GET") return [200, {}];
  if (url === "/v1/databases/shop") return [200, SHOP_DETAILS];
  if (url === "/v1/databases") return [200, { databases: DATABASES }];
  return [200, connection(url.endsWith("?application=web") ? `shop_web_${generation}` : `shop_${generation}`)];
});

async function checkActions(page: Page) {
  await press(page, "Create a database");
  await page.getByLabel("Name", { exact: true }).fill("bad name");
  await see(page, "The name must have 1 to 63 ASCII letters");
  await page.getByLabel("Name", { exact: true }).fill("blog");
  await page.getByLabel("Extensions").fill("pg_trgm, hstore");
  await confirm(page, "Create", "The database blog is ready.");
  await choose(page, "Actions: old", "Cancel the drop…");
  await confirm(page, "Cancel the drop", "The database old has been dropped.");

  await page.getByRole("link", { name: "shop" }).click();
  await see(page, "valid until");
  await look(page, "database");
  await choose(page, "Actions: shop", "Attach an application…");
  await page.getByLabel("Application", { exact: true }).fill("reports");
  await page.getByLabel("Read-only").check();
  await confirm(page, "Attach", "reports is attached");
  await choose(page, "Actions: shop", "Rotate the logins…");
  await confirm(page, "Rotate", "has new logins");
  await see(page, "postgresql://shop_b:••••••••@");
  await choose(page, "Actions: shop", "Revoke the previous logins…");
  await confirm(page, "Revoke", "have been revoked");
  await choose(page, "Actions: shop", "Detach web…");
  await confirm(page, "Detach", "web is detached");
  await choose(page, "Actions: shop", "Drop…");
  assert.ok(await page.getByRole("button", { name: "Drop", exact: true }).isDisabled(), "a drop needs no confirmation");
  await page.getByLabel("Type the database's name").fill("shop");
  await look(page, "drop");
  await confirm(page, "Drop", "will be dropped in 24 hours");
  assert.deepEqual(agent.changes, [
    ["POST /v1/databases", { name: "blog", extensions: ["pg_trgm", "hstore"], adopt: false }],
    ["POST /v1/databases/old/undrop", {}],
    ["POST /v1/databases/shop/attachments", { application: "reports", read_only: true }],
    ["POST /v1/databases/shop/rotate", { finish: false }],
    ["POST /v1/databases/shop/rotate", { finish: true }],
    ["DELETE /v1/databases/shop/attachments/web", undefined],
    ["POST /v1/databases/shop/drop", {}],
  ]);
}

const browser = await launchChromium();
try {
  const context = await browser.newContext({ permissions: ["clipboard-read"] });
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  await page.goto(`${agent.url}#databases`);
  await see(page, "This REST API requires no token and no password");
  assert.equal(requests, 0, "nothing is requested before the login");

  await press(page, "Continue");
  await see(page, HOSTILE);
  await see(page, "It is disabled, and will be dropped");
  assert.equal(await page.locator("img").count(), 0);
  await look(page, "databases");

  await press(page, "Connect to shop");
  await see(page, "postgresql://shop_a:••••••••@");
  await page.getByRole("dialog").getByLabel("Login").selectOption("web");
  await see(page, "postgresql://shop_web_a:••••••••@");
  await press(page, "Copy");
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), urlOf("shop_web_a"));
  for (const driver of ["Environment variables", "psql", "JDBC", "psycopg", "node-postgres"]) {
    await page.getByLabel("Driver").selectOption(driver);
    assert.match(await page.locator("dialog pre").innerText(), /^(?!.*hush).*••••••••/s, driver);
  }
  await look(page, "connect");
  await press(page, "Show passwords");
  await see(page, 'connect("postgresql://shop_web_a:hushshop_web_a@');

  const download = page.waitForEvent("download");
  await page.getByRole("link", { name: "Download the CA certificate" }).click();
  assert.equal(readFileSync(await (await download).path(), "utf8"), CA);

  await press(page, "Close");
  await checkActions(page);

  await openTab(page, "Overview");
  await press(page, "Connect");
  await see(page, "postgresql://shop_b:••••••••@");
  await press(page, "Close");

  await openTab(page, "Databases");
  await press(page, "Log out");
  await see(page, "This REST API requires no token and no password");
  assert.doesNotMatch(await page.content(), /shop/);
  console.log("the Databases view works");
} finally {
  await browser.close();
  agent.close();
}
