// Checks the Databases view and the Connect panel against a mock agent.
// Run dashboard/build first, and then: npm run browse-databases. Screenshots go to target/.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import type { Connection, Database } from "../src/api";
import { mockAgent } from "./agent";
import { HOSTILE, launchChromium, look, see } from "./pages";

const SHOP: Database = {
  name: "shop",
  owner: "shop_owner",
  state: "ready",
  size_bytes: 2 ** 30,
  connections: 4,
  applications: ["web"],
  cluster: "main",
  attachments: [{ application: "web", database: "shop", cluster: "main", prefix: "DATABASE", read_only: false }],
  other_attachments: [],
  dedicated: false,
  copy: false,
};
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
    ca_certificate: CA,
    notes: ["The URLs verify the server."],
  };
}

let requests = 0;
const agent = await mockAgent(({ url = "" }) => {
  if (!url.startsWith("/v1/databases")) return undefined;
  requests++;
  if (url === "/v1/databases") return [200, { databases: DATABASES }];
  return [200, connection(url.endsWith("?application=web") ? "shop_web_a" : "shop_a")];
});
const browser = await launchChromium();
try {
  const context = await browser.newContext({ permissions: ["clipboard-read"] });
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
  await page.goto(`http://127.0.0.1:${(agent.address() as AddressInfo).port}/ui#databases`);
  await see(page, "This REST API requires no password");
  assert.equal(requests, 0, "nothing is requested before the login");

  await press("Continue");
  await see(page, HOSTILE);
  await see(page, "It is disabled, and will be dropped");
  assert.equal(await page.locator("img").count(), 0);
  await look(page, "databases");

  await press("Connect to shop");
  await see(page, "postgresql://shop_a:••••••••@");
  await page.getByLabel("Login").selectOption("web");
  await see(page, "postgresql://shop_web_a:••••••••@");
  await press("Copy");
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), urlOf("shop_web_a"));
  for (const driver of ["Environment variables", "psql", "JDBC", "psycopg", "node-postgres"]) {
    await page.getByLabel("Driver").selectOption(driver);
    assert.match(await page.locator("dialog pre").innerText(), /^(?!.*hush).*••••••••/s, driver);
  }
  await look(page, "connect");
  await press("Show passwords");
  await see(page, "hushshop_web_a@db2:5432/shop");

  const download = page.waitForEvent("download");
  await page.getByRole("link", { name: "Download the CA certificate" }).click();
  assert.equal(readFileSync(await (await download).path(), "utf8"), CA);

  await press("Close");
  await press("Log out");
  await see(page, "This REST API requires no password");
  assert.doesNotMatch(await page.content(), /shop/);
  console.log("the Databases view works");
} finally {
  await browser.close();
  agent.close();
}
