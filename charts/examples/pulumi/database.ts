import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";

export interface DatabaseConfig {
  name: string;
  namespace?: string;
  owner?: string;
  /** The name of the Helm release. Each database has a release of its own. */
  instance?: string;
  extensions?: string[];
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

/** Creates a highly available cluster with one database. */
export function createDatabase(config: DatabaseConfig): DatabaseResult {
  const settings = new pulumi.Config();
  const namespace = config.namespace ?? "default";
  const name = config.instance ?? `postgres-${config.name.toLowerCase().replaceAll("_", "-")}`;

  // Unlike a Chart resource, a Release keeps the generated passwords and runs the hook for the final backup.
  const release = new k8s.helm.v3.Release(`${namespace}-${name}`, {
    name,
    namespace,
    chart: settings.get("postgres_chart") ?? "../../tamada",
    values: {
      image: { repository: settings.get("postgres_image") ?? "tamada" },
      database: { name: config.name, owner: config.owner ?? "", extensions: config.extensions ?? [] },
      postgresql: { version: settings.getNumber("postgres_version") ?? 17 },
      storage: {
        size: config.storageSize ?? settings.get("postgres_default_storage_size") ?? "10Gi",
        className: settings.get("postgres_storage_class") ?? "",
      },
      backup: {
        existingClaim: settings.get("postgres_backup_claim") ?? "",
        retention: `${settings.getNumber("postgres_backup_retention_days") ?? 7}d`,
      },
    },
  });

  const id = pulumi.interpolate`${release.status.namespace}/${release.status.name}-app`;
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
