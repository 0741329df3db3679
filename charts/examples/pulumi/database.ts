import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { createInstance, SharedInstance } from "./instance";

export interface DatabaseConfig {
  name: string;
  namespace?: string;
  owner?: string;
  /** The Helm release that this database shares with all that name it in this namespace. By default, it gets its own. */
  instance?: string;
  extensions?: string[];
  /** The size of each volume of the instance. */
  storageSize?: string;
}

export interface DatabaseResult {
  connectionString: pulumi.Output<string>;
  host: pulumi.Output<string>;
  port: pulumi.Output<number>;
  database: string;
  username: pulumi.Output<string>;
  password: pulumi.Output<string>;
  /** Contains DATABASE_URL and the DB_* variables, for `envFrom`. */
  secret: k8s.core.v1.Secret;
}

const sharedInstances = new Map<string, SharedInstance>();

/** Returns the release of the database, and the ends of the names that its Secret has in Pulumi and in Kubernetes. */
function place(namespace: string, config: DatabaseConfig): [k8s.helm.v3.Release, string, string] {
  const { instance: name, storageSize } = config;
  const database = { name: config.name, owner: config.owner ?? "", extensions: config.extensions ?? [] };
  const label = config.name.toLowerCase().replaceAll("_", "-");
  if (!name) {
    const own = `postgres-${label}`;
    return [createInstance(namespace, own, Promise.resolve({ database, storageSize })), own, "app"];
  }
  const instance = sharedInstances.get(`${namespace}/${name}`) ?? new SharedInstance(namespace, name);
  sharedInstances.set(`${namespace}/${name}`, instance);
  instance.add(database, storageSize);
  return [instance.release, `${name}/${label}`, `app-${label}`];
}

/** Creates a database with its own login, and the instance for it unless that exists. */
export function createDatabase(config: DatabaseConfig): DatabaseResult {
  const namespace = config.namespace ?? "default";
  const [release, name, suffix] = place(namespace, config);
  const id = pulumi.interpolate`${release.status.namespace}/${release.status.name}-${suffix}`;
  const secret = k8s.core.v1.Secret.get(`${namespace}-${name}`, id);
  const value = (key: string) => secret.data.apply((data) => Buffer.from(data[key], "base64").toString());
  return {
    connectionString: value("DATABASE_URL"),
    host: pulumi.unsecret(value("DB_HOST")),
    port: pulumi.unsecret(value("DB_PORT").apply(Number)),
    database: config.name,
    username: pulumi.unsecret(value("DB_USER")),
    password: value("DB_PASSWORD"),
    secret,
  };
}
