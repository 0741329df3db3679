// Checks the sites and the witness of a running cluster: npm run browse-sites -- URL WITNESS_URL
// The cluster has db1 and db3 in the site a, db2 in b, and the witness db4 in c. SiteRoutingTest starts such a cluster
// and runs this script, with the password of the REST API in the variable API_PASSWORD.
import assert from "node:assert/strict";
import { card, DESKTOP, launchChromium, logIn, look, openTab, see, watchForErrors } from "./pages.ts";

const [url, witnessUrl] = process.argv.slice(2);
const password = process.env.API_PASSWORD;
assert.ok(url && witnessUrl && password, "give the URLs of a member and of the witness, and set API_PASSWORD");

const browser = await launchChromium();
try {
  const context = await browser.newContext({ viewport: DESKTOP, ignoreHTTPSErrors: true });
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  await page.goto(`${witnessUrl}/ui`);
  await see(page, "db4 is a witness of the cluster main.");
  await look(page, "sites-witness");
  await page.getByRole("link", { name: "db1" }).click();
  await page.waitForURL(`${url}/ui`);
  const wrong = watchForErrors(context, url);
  await logIn(page, { user: "tamada", password });

  for (const [tab, text] of [
    ["Overview", "127.0.0.4 in the site c"],
    ["Metrics", "Commits and rollbacks"],
    ["Health", "if it fails, writes continue after a failover, and no commit is lost"],
    ["Queries", "Refresh automatically"],
    ["Databases", "no databases for applications"],
    ["Backups", "no backup repository"],
    ["Scale", "Witness"],
    ["Settings", "loop_wait"],
  ] as const) {
    await openTab(page, tab);
    await see(page, text);
    await page.getByText("Loading…").first().waitFor({ state: "detached" });
    assert.equal(await page.locator("option, .member", { hasText: "db4" }).count(), 0, `${tab}: db4 is a member`);
    if (tab === "Health") await card(page, "Sites").getByText("db4").waitFor();
    await look(page, `sites-${tab.toLowerCase()}`);
  }
  assert.deepEqual(wrong, []);
  console.log("the sites and the witness are shown");
} finally {
  await browser.close();
}
