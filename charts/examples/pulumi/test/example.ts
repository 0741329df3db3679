// Runs the example with Pulumi's mocks: npm test. KubernetesTest installs shared-values.json on the real chart.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import { createDatabase } from "../database";

const releases: pulumi.runtime.MockResourceArgs["inputs"][] = [];

function newResource({ type, name, id, inputs }: pulumi.runtime.MockResourceArgs) {
  if (type === "kubernetes:helm.sh/v3:Release") {
    releases.push(inputs);
    return { id: name, state: { ...inputs, status: { name: inputs.name, namespace: inputs.namespace } } };
  }
  assert.equal(type, "kubernetes:core/v1:Secret");
  const variables = {
    DATABASE_URL: `URL of ${id}`,
    DB_HOST: "host",
    DB_PORT: "5432",
    DB_USER: "user",
    DB_PASSWORD: `password of ${id}`,
  };
  const data = Object.fromEntries(Object.entries(variables).map(([key, text]) => [key, btoa(text)]));
  return { id, state: { metadata: { name: id?.split("/")[1] }, data } };
}

const mocked = pulumi.runtime.setMocks({ newResource, call: ({ inputs }) => inputs }, "tamada-example");
const resolved = <T>(outputs: pulumi.Output<T>[]) => new Promise((resolve) => pulumi.all(outputs).apply(resolve));
const releasesIn = (namespace: string) =>
  releases.filter((one) => one.namespace === namespace).sort((a, b) => a.name.localeCompare(b.name));

test("the program installs a dedicated and a shared instance", async () => {
  await mocked;
  const { secretName, blogSecretName, wikiSecretName } = await import("../index.js");

  assert.deepEqual(await resolved([secretName, blogSecretName, wikiSecretName]), [
    "postgres-shop-app",
    "postgres-shared-app-blog",
    "postgres-shared-app-team-wiki",
  ]);
  const [shared, dedicated, ...others] = releasesIn("default");
  assert.deepEqual([shared.name, dedicated.name, others], ["postgres-shared", "postgres-shop", []]);
  assert.deepEqual(shared.values, JSON.parse(readFileSync("test/shared-values.json", "utf8")));
  assert.deepEqual(dedicated.values.database, { name: "shop", owner: "", extensions: ["pg_trgm"] });
  assert.equal(dedicated.values.extraDatabases, undefined);
});

test("an instance is shared only within its namespace, and each database has its own login", async () => {
  const first = createDatabase({ name: "b", namespace: "east", instance: "small" });
  const second = createDatabase({ name: "a", namespace: "east", instance: "small", storageSize: "50Gi" });
  const third = createDatabase({ name: "a", namespace: "west", instance: "small" });

  assert.deepEqual(await resolved([first.password, second.connectionString, third.password]), [
    "password of east/small-app-b",
    "URL of east/small-app-a",
    "password of west/small-app-a",
  ]);
  assert.deepEqual(await resolved([first.port]), [5432]);
  assert.deepEqual(
    [...releasesIn("east"), ...releasesIn("west")].map(({ values }) => [
      values.storage.size,
      values.extraDatabases.map(({ name }: { name: string }) => name),
    ]),
    [
      ["50Gi", ["a", "b"]],
      ["10Gi", ["a"]],
    ],
  );
});

test("a database that the instance cannot take is refused", async () => {
  const place = { namespace: "errors", instance: "small" };
  const first = createDatabase({ ...place, name: "a", storageSize: "20Gi" });

  assert.throws(() => createDatabase({ ...place, name: "a" }), /found this database twice/);
  assert.throws(() => createDatabase({ ...place, name: "b", storageSize: "30Gi" }), /expected none or 20Gi/);
  await resolved([first.host]);
  assert.throws(() => createDatabase({ ...place, name: "late" }), /found the instance small complete/);
});
