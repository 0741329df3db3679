// Checks the Backups view against a mock agent, because a demo cluster has no week of history and no damaged archive.
// Run dashboard/build first, and then: npm run browse-backups. Screenshots go to target/.
import assert from "node:assert/strict";
import type { BackupOverview, Operation } from "../src/api/types.ts";
import { mockAgent } from "./agent.ts";
import { ARCHIVER, backup, DAMAGED, HEALTHY, hoursAgo, UNCONFIGURED } from "./backup-samples.ts";
import { choose, confirm, HOSTILE, launchChromium, logIn, look, openTab, press, see, watchForErrors } from "./pages.ts";
import { OPERATION } from "./samples.ts";

let response: [number, object] = [200, UNCONFIGURED];
let requests = 0;
let operations: Operation[] = [];
const agent = await mockAgent(({ url, method }) => {
  if (method === "GET" && url === "/v1/operations") return [200, { operations }];
  if (!url.startsWith("/v1/backups")) return undefined;
  requests++;
  return url.startsWith("/v1/backups/second") ? [200, UNCONFIGURED] : response;
});

const browser = await launchChromium();
const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, timezoneId: "Europe/Berlin" });
context.setDefaultTimeout(60_000);
const wrong = watchForErrors(context, agent.url);
const page = await context.newPage();
await page.clock.install();

async function show(body: object, expected: string, status = 200) {
  await openTab(page, "Overview");
  response = [status, body];
  await openTab(page, "Backups");
  await see(page, expected);
}

const setHidden = (value: boolean) =>
  page.evaluate((value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, value);

/** The overview is polled all the time, so its next response shows that the timers have run. */
async function countRequestsInOneMinute(): Promise<number> {
  await page.waitForResponse("**/ui/overview");
  await page.waitForResponse("**/ui/overview");
  const before = requests;
  await page.clock.fastForward(60_000);
  await page.waitForResponse("**/ui/overview");
  await page.waitForResponse("**/ui/overview");
  return requests - before;
}

async function checkRestoreCommands() {
  await see(page, "tamada restore --to-dir /var/tmp/rescue --read-only --at 2027-02-09T14:18:00Z");
  const time = page.getByLabel("Time to restore");
  await time.fill("2027-02-08T15:00:07");
  await see(page, "tamada restore --in-place --at 2027-02-08T14:00:07Z");
  for (const outside of ["2027-02-05T18:00", "2027-01-01T00:00", "2027-02-10T00:00", ""]) {
    await time.fill(outside);
    await see(page, "Enter a time within a restorable period.");
    assert.equal(await page.getByText("tamada restore").count(), 0);
    await time.fill("2027-02-09T15:29:30");
    await see(page, "--at 2027-02-09T14:29:30Z");
  }
}

async function checkActions() {
  await logIn(page);
  await press(page, "Back up now");
  await page.getByLabel("Type").selectOption("keep");
  await page.getByLabel("Note").fill("before the upgrade");
  await confirm(page, "Back up", "Running");
  await press(page, "Test a restore");
  await confirm(page, "Start the test", "Running");
  const { label } = backup(0);
  await choose(page, `Actions: ${label}`, "Delete…");
  assert.ok(await page.getByRole("button", { name: "Delete", exact: true }).isDisabled());
  await page.getByLabel("Type the cluster's name").fill("main");
  await confirm(page, "Delete", "Running");
  const relisted = page.waitForRequest("**/v1/backups?max_age=3");
  operations = [{ ...OPERATION, kind: "backup", state: "succeeded" }];
  await relisted;
  operations = [];
  assert.deepEqual(agent.changes, [
    ["POST /v1/operations", { kind: "backup", parameters: { full: false, keep: true, note: "before the upgrade" } }],
    ["POST /v1/operations", { kind: "backup-proof", parameters: {} }],
    ["POST /v1/operations", { kind: "backup-delete", parameters: { label } }],
  ]);
}

try {
  await page.goto(agent.url);
  assert.equal(await countRequestsInOneMinute(), 0, "the overview requests the backups");
  await show(UNCONFIGURED, "tamada backup setup --to /mnt/backup");
  await look(page, "backups-unconfigured");

  await show(HEALTHY, "the last test restore has succeeded");
  await see(page, HOSTILE);
  assert.equal(await page.locator("img").count(), 0);
  assert.equal(await page.locator(".timeline .full").count(), 2);
  assert.equal(await page.locator(".timeline .diff").count(), 8);
  await look(page, "backups-healthy");
  await checkActions();
  assert.ok((await countRequestsInOneMinute()) > 0, "the visible view is not refreshed");
  await setHidden(true);
  assert.equal(await countRequestsInOneMinute(), 0, "a hidden tab requests the backups");
  response = [503, { detail: "A request to etcd has failed." }];
  await setHidden(false);
  await see(page, "This agent cannot report the backups. A request to etcd has failed.");

  await show(DAMAGED, "The last test restore has failed.");
  await see(page, "the WAL from 0000000200000001000000A4 to 0000000200000001000000C1 is missing");
  const [first, gap, second] = await page
    .locator(".timeline :is(.period, .gap)")
    .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().toJSON()));
  assert.ok(Math.abs(first.right - gap.left) < 1 && Math.abs(gap.right - second.left) < 1, "the gap is misplaced");
  await checkRestoreCommands();
  await page.emulateMedia({ colorScheme: "dark" });
  await look(page, "backups-damaged");
  await page.setViewportSize({ width: 360, height: 740 });
  await look(page, "backups-phone");

  const { repository } = HEALTHY;
  for (const [overview, sentence] of [
    [{ ...UNCONFIGURED, repository, current: false }, "The agent is reading the repository."],
    [{ ...UNCONFIGURED, repository, read_at: hoursAgo(0) }, "The repository has no backup yet."],
    [{ ...HEALTHY, problem: "Permission denied." }, "The repository cannot be read."],
    [{ ...HEALTHY, recoverable: false }, "cannot be restored, because WAL is missing"],
    [{ ...HEALTHY, archiver: { ...ARCHIVER, discarded_at: hoursAgo(1) } }, "Unarchived WAL was discarded"],
    [{ ...HEALTHY, archiver: { ...ARCHIVER, problem: "The disk is full." } }, "WAL archiving is failing."],
    [{ ...HEALTHY, archiver: undefined }, "The state of WAL archiving is unknown."],
    [
      { ...HEALTHY, backups: [{ ...backup(2), page_errors: true }, backup(1)] },
      "has found pages with invalid checksums",
    ],
    [{ ...HEALTHY, next_backup_at: hoursAgo(3) }, "A backup is overdue."],
    [{ ...HEALTHY, proof: undefined }, "No backup has been tested by a restore yet."],
  ] satisfies [BackupOverview, string][]) {
    await show(overview, sentence);
  }
  await show({ error: "not found" }, "This member runs a release without backups.", 404);
  await show({ state: "running", patroni: { scope: "main" } }, "This member runs a release without backups.");
  assert.deepEqual(wrong, []);
  console.log("the Backups view works");
} finally {
  await browser.close();
  agent.close();
}
