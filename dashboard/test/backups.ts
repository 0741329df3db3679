// Checks the Backups view against a mock agent, because a demo cluster has no week of history and no damaged archive.
// Run dashboard/build first, and then: npm run browse-backups. Screenshots go to target/.
import assert from "node:assert/strict";
import type { AddressInfo } from "node:net";
import type { Backup, BackupOverview } from "../src/api";
import { mockAgent, NOW } from "./agent";
import { HOSTILE, launchChromium, look, see } from "./pages";

const GIB = 2 ** 30;
const hoursAgo = (hours: number) => new Date(NOW - hours * 3_600_000).toISOString();

function backup(day: number): Backup {
  const hours = 24 * day + 12.5;
  const name = (age: number) => hoursAgo(age).slice(0, 19).replace(/[-:]/g, "").replace("T", "-");
  const full = `${name(day > 2 ? 228.5 : 60.5)}F`;
  const isFull = day % 7 === 2;
  return {
    label: isFull ? full : `${full}_${name(hours)}D`,
    type: isFull ? "full" : "diff",
    started_at: hoursAgo(hours),
    finished_at: hoursAgo(hours - (isFull ? 0.2 : 0.05)),
    timeline: 2,
    first_segment: "000000020000000100000010",
    last_segment: "000000020000000100000011",
    stop_lsn: "1/11000100",
    database_bytes: 48 * GIB,
    stored_bytes: (isFull ? 9.5 : 0.7) * GIB,
    references: isFull ? [] : [full],
    keep: day === 2,
    page_errors: false,
    note: day === 2 ? HOSTILE : day === 0 ? "before the migration" : "",
  };
}

const UNCONFIGURED: BackupOverview = {
  encrypted: false,
  schedule: "0 2 * * *",
  full_schedule: "0 2 * * 0",
  time_zone: "UTC",
  retention_seconds: 7 * 86_400,
  current: true,
  backups: [],
  window: [],
  gaps: [],
  recoverable: false,
};
const ARCHIVER = {
  member: "db1",
  pending_segments: 0,
  pending_bytes: 0,
  lag_seconds: 0,
  last_archived_at: hoursAgo(0.01),
};
const PROOF = {
  succeeded: true,
  finished_at: hoursAgo(58),
  member: "db2",
  backup: backup(2).label,
  timeline: 2,
  seconds: 540,
  bytes: 48 * GIB,
  message: "The backup was recovered to the marker, and pg_amcheck has found no corruption.",
  last_success_at: hoursAgo(58),
};
const HEALTHY: BackupOverview = {
  ...UNCONFIGURED,
  repository: "/mnt/backup",
  encrypted: true,
  next_backup_at: hoursAgo(-11.5),
  read_at: hoursAgo(0.005),
  backups: [9, 8, 7, 6, 5, 4, 3, 2, 1, 0].map(backup),
  window: [{ from: backup(9).finished_at, to: hoursAgo(0.01), timeline: 2 }],
  recoverable: true,
  archiver: ARCHIVER,
  proof: PROOF,
};
const DAMAGED: BackupOverview = {
  ...HEALTHY,
  window: [
    { from: backup(9).finished_at, to: hoursAgo(100), timeline: 2 },
    { from: backup(3).finished_at, to: hoursAgo(0.2), timeline: 2 },
  ],
  gaps: [{ first_segment: "0000000200000001000000A4", last_segment: "0000000200000001000000C1", after: hoursAgo(100) }],
  archiver: { ...ARCHIVER, pending_segments: 20, pending_bytes: 320 * 2 ** 20, lag_seconds: 720 },
  proof: {
    ...PROOF,
    succeeded: false,
    finished_at: hoursAgo(3),
    message: "The file base/5/16384 has an invalid checksum.",
  },
};

let response: [number, object] = [200, UNCONFIGURED];
let requests = 0;
const agent = await mockAgent(({ url = "" }) => {
  if (!url.startsWith("/v1/backups")) return undefined;
  requests++;
  return response;
});

const browser = await launchChromium();
const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, timezoneId: "Europe/Berlin" });
context.setDefaultTimeout(60_000);
const wrong: string[] = [];
context.on("weberror", (error) => wrong.push(error.error().message));
context.on("console", (line) => line.text().includes("Content Security Policy") && wrong.push(line.text()));
const page = await context.newPage();
await page.clock.install();
const open = (view: string) => page.getByRole("link", { name: view }).click();

async function show(body: object, expected: string, status = 200) {
  await open("Cluster");
  await see(page, "Largest replication lag");
  response = [status, body];
  await open("Backups");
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
  await see(page, "tamada restore --to-dir /var/tmp/rescue --at 2027-02-09T14:18:00Z");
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

try {
  await page.goto(`http://127.0.0.1:${(agent.address() as AddressInfo).port}/ui`);
  assert.equal(await countRequestsInOneMinute(), 0, "the cluster view requests the backups");
  await show(UNCONFIGURED, "tamada backup setup --to /mnt/backup");
  await look(page, "backups-unconfigured");

  await show(HEALTHY, "the last test restore has succeeded");
  await see(page, HOSTILE);
  assert.equal(await page.locator("img").count(), 0);
  assert.equal(await page.locator(".timeline .full").count(), 2);
  assert.equal(await page.locator(".timeline .diff").count(), 8);
  await look(page, "backups-healthy");
  await page.screenshot({
    path: "target/manual/dashboard-backups.png",
    clip: { x: 0, y: 0, width: 1280, height: 640 },
  });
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
