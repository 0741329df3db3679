// Checks on a running cluster what each role sees and can do: npm run browse-roles -- URL DIRECTORY
// The directory has the files vera.token, otto.token and ada.token of a viewer, an operator and an admin. The cluster has
// the standby db2, a backup and the database shop. AccountsTest starts such a cluster and runs this script.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { choose, confirm, DESKTOP, launchChromium, look, openTab, press, see, watchForErrors } from "./pages.ts";

const [url, directory] = process.argv.slice(2);
assert.ok(url && directory, "give the URL of the REST API and the directory of the tokens");

const FOR_OPERATORS = [
  "Queries",
  "Make leader…",
  "Reload…",
  "Restart…",
  "Restart all members…",
  "Back up now",
  "Test a restore",
];
const FOR_ADMINS = [
  "Access",
  "Connect",
  "Show connection strings",
  "Pause for maintenance…",
  "Reinitialize…",
  "Delete…",
  "Create a database",
  "Drop…",
  "Rotate the logins…",
  "editable settings",
  "an expansion",
];

/** Returns the names of all controls that the tabs offer, including those in menus. */
async function offered(page: Page): Promise<Set<string>> {
  const names = new Set(await page.getByRole("navigation", { name: "Tabs" }).getByRole("link").allInnerTexts());
  for (const [tab, loaded] of [
    ["Overview", "db2"],
    ["Databases", "shop"],
    ["Backups", /\d{8}-\d{6}F/],
    ["Scale", "Recommended for"],
    ["Settings", "loop_wait"],
  ] as const) {
    await openTab(page, tab);
    await see(page, loaded);
    for (const name of await page.locator("main button").allInnerTexts())
      names.add(tab === "Scale" && name.endsWith("…") ? "an expansion" : name);
    for (const menu of await page.locator("main [aria-haspopup=menu]").all()) {
      await menu.click();
      for (const name of await page.getByRole("menuitem").allInnerTexts()) names.add(name);
      await page.keyboard.press("Escape");
    }
  }
  if (await page.locator("main .list input").first().isEditable()) names.add("editable settings");
  return new Set([...names].map((name) => name.trim()));
}

const browser = await launchChromium();
// The cluster's own CA has signed the certificate.
const context = await browser.newContext({ viewport: DESKTOP, ignoreHTTPSErrors: true });
context.setDefaultTimeout(60_000);
const wrong = watchForErrors(context, url);
const page = await context.newPage();
await page.goto(`${url}/ui`);

async function logInAs(name: string, role: string, expected: string[]) {
  await see(page, "This cluster shows its state only after a login.");
  await page.getByLabel("Access token").fill(readFileSync(`${directory}/${name}.token`, "utf8"));
  await press(page, "Continue");
  await see(page, `${name} (${role})`);
  const names = await offered(page);
  assert.deepEqual(
    [...FOR_OPERATORS, ...FOR_ADMINS].filter((control) => names.has(control)),
    expected,
  );
  await openTab(page, "Overview");
  await look(page, `role-${role}`);
}

try {
  await page.getByLabel("Access token").fill("tmd_wrong");
  await press(page, "Continue");
  await see(page, "The token is unknown");
  await look(page, "role-login");

  await logInAs("vera", "viewer", []);
  await page.goto(`${url}/ui#queries`);
  await see(page, "This requires the role operator");
  await press(page, "Log out");

  await logInAs("otto", "operator", FOR_OPERATORS);
  await choose(page, "Actions: db2", "Reload…");
  await confirm(page, "Reload", "reload scheduled");
  await choose(page, "Actions: db2", "Show logs");
  await see(page, "database system is ready");
  await openTab(page, "Backups");
  await press(page, "Back up now");
  await confirm(page, "Back up", "succeeded");
  await press(page, "Log out");

  await logInAs("ada", "admin", [...FOR_OPERATORS, ...FOR_ADMINS]);
  await openTab(page, "Access");
  await page.getByRole("row", { name: /^vera viewer never/ }).waitFor();
  await look(page, "role-tokens");
  await page.getByRole("link", { name: "otto" }).click();
  await page.getByRole("row", { name: /POST \/reload.* otto \(token\)/ }).waitFor();
  await page.getByLabel("Filter the audit log").fill("");
  await see(page, "refused: 401 Unauthorized");
  assert.doesNotMatch(await page.content(), /tmd_\w/);
  await look(page, "role-audit");
  await openTab(page, "Overview");
  await press(page, "Connect");
  await see(page, "postgresql://shop_a:");
  assert.deepEqual(wrong, []);
  console.log("each role sees what it may do");
} catch (failure) {
  await page.screenshot({ path: "target/role-failure.png" });
  throw failure;
} finally {
  await browser.close();
}
