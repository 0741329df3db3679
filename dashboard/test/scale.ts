// Takes a running cluster from stage 0 to stage 3 and back by clicks: npm run browse-scale
// The cluster must have one node and a provisioner. TAMADA_URL is its REST API, and TAMADA_USER and TAMADA_PASSWORD are
// the credentials. TopologyJourneyTest starts such a cluster and runs this script. Screenshots go to target/.
import assert from "node:assert/strict";
import { card, DESKTOP, launchChromium, logIn, look, openTab, press, see, watchForErrors } from "./pages.ts";

const CHANGE_TIMEOUT_MS = 300_000;

const { TAMADA_URL: url, TAMADA_USER: user, TAMADA_PASSWORD: password } = process.env;
assert.ok(url && user && password, "set TAMADA_URL, TAMADA_USER and TAMADA_PASSWORD");

const browser = await launchChromium();
// The cluster's own CA has signed the certificate.
const context = await browser.newContext({ viewport: DESKTOP, ignoreHTTPSErrors: true });
context.setDefaultTimeout(60_000);
const wrong = watchForErrors(context, url);
const page = await context.newPage();
const dialog = page.getByRole("dialog");

const awaitStage = (stage: number) =>
  page.locator(".stages [aria-current=step]", { hasText: `Stage ${stage}` }).waitFor();

/** Confirms the plan in the open dialog, and waits until the change has succeeded. */
async function apply(name: string, stage: number) {
  await see(page, "The change is possible.");
  await look(page, `scale-${name}-plan`);
  const accepted = page.waitForResponse(
    (one) => one.url().endsWith("/v1/topology") && one.request().method() === "POST",
  );
  await dialog.locator("button[type=submit]").click();
  const response = await accepted;
  assert.equal(response.status(), 202, await response.text());
  const { operation } = await response.json();
  if (name === "ha") {
    await see(page, /[2-9] of \d+ steps/);
    await look(page, "scale-ha-progress");
  }
  const outcome = page.locator(`[data-operation="${operation.id}"]`);
  await outcome.waitFor({ timeout: CHANGE_TIMEOUT_MS });
  assert.match(await outcome.innerText(), /^The last change succeeded/);
  await awaitStage(stage);
  console.log(`${name}: the cluster is at stage ${stage}`);
}

async function expand(name: string, stage: number) {
  await page
    .getByRole("region")
    .filter({ hasText: `Stage ${stage}` })
    .getByRole("button")
    .first()
    .click();
  await apply(name, stage);
}

async function shrink(stage: number) {
  await press(page, "Scale down");
  await page
    .getByRole("menuitem", { name: `To stage ${stage}` })
    .first()
    .click();
  if (stage === 0) await dialog.getByLabel("Keep the pooler for").selectOption({ label: "No grace period" });
  const scope = await page.locator(".switcher strong").innerText();
  await dialog.getByLabel("Type the cluster's name").fill(scope);
  await apply(`shrink-to-${stage}`, stage);
}

try {
  await page.goto(`${url}/ui#scale`);
  await logIn(page, { user, password });
  await awaitStage(0);
  await see(page, "Recommended for");
  await look(page, "scale-stage-0");
  await expand("pooling", 1);
  await expand("replicas", 2);
  await openTab(page, "Overview");
  await see(page, "automatic failover is off");
  await look(page, "scale-overview-2");
  await openTab(page, "Scale");
  await expand("ha", 3);
  await look(page, "scale-stage-3");

  await openTab(page, "Overview");
  await card(page, "Database").getByRole("img", { name: "good" }).nth(2).waitFor();
  await see(page, "Stage 3: high availability");
  await look(page, "scale-overview-3");
  await openTab(page, "Scale");

  for (const stage of [2, 1, 0]) await shrink(stage);
  assert.deepEqual(wrong, []);
  console.log("the cluster has grown to stage 3 and shrunk to stage 0");
} catch (failure) {
  await page.screenshot({ path: "target/scale-failure.png", fullPage: true });
  console.error(await page.locator("body").innerText());
  throw failure;
} finally {
  await browser.close();
}
