// Installs the Tamada chart. An instance is one Helm release, which runs one highly available cluster.
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";

/** The value `database` of the chart, or an item of `extraDatabases`. */
export interface ChartDatabase {
  name: string;
  owner: string;
  extensions: string[];
}

interface Contents {
  database: Pick<ChartDatabase, "name">;
  extraDatabases?: ChartDatabase[];
  storageSize?: string;
}

export function createInstance(namespace: string, name: string, contents: Promise<Contents>): k8s.helm.v3.Release {
  const settings = new pulumi.Config();
  // Unlike a Chart resource, a Release keeps the generated passwords and runs the hook for the final backup.
  return new k8s.helm.v3.Release(`${namespace}-${name}`, {
    name,
    namespace,
    chart: settings.get("postgres_chart") ?? "../../tamada",
    values: contents.then(({ storageSize, ...databases }) => ({
      image: { repository: settings.get("postgres_image") ?? "tamada" },
      ...databases,
      postgresql: { version: settings.getNumber("postgres_version") ?? 17 },
      storage: {
        size: storageSize ?? settings.get("postgres_default_storage_size") ?? "10Gi",
        className: settings.get("postgres_storage_class") ?? "",
      },
      backup: {
        existingClaim: settings.get("postgres_backup_claim") ?? "",
        retention: `${settings.getNumber("postgres_backup_retention_days") ?? 7}d`,
      },
    })),
  });
}

/** Collects the databases of one release. Its values are complete when the program's synchronous code has ended. */
export class SharedInstance {
  readonly release: k8s.helm.v3.Release;
  private readonly databases: ChartDatabase[] = [];
  private storageSize?: string;
  private isComplete = false;

  constructor(
    namespace: string,
    private readonly name: string,
  ) {
    const contents = new Promise((resolve) => setImmediate(resolve)).then(() => {
      this.isComplete = true;
      return {
        // No application gets the first database, because its password would pass to another one when it is removed.
        database: { name: "unused" },
        extraDatabases: this.databases.sort((a, b) => (a.name < b.name ? -1 : 1)),
        storageSize: this.storageSize,
      };
    });
    this.release = createInstance(namespace, name, contents);
  }

  add(database: ChartDatabase, storageSize?: string) {
    if (this.isComplete)
      throw new Error(
        `${database.name}: found the instance ${this.name} complete, expected no await or apply between the calls that create its databases`,
      );
    if (this.databases.some(({ name }) => name === database.name))
      throw new Error(`${database.name}: found this database twice in the instance ${this.name}, expected it once`);
    if (storageSize && this.storageSize && storageSize !== this.storageSize)
      throw new Error(
        `${database.name}: found the storageSize ${storageSize}, expected none or ${this.storageSize}, which the instance ${this.name} has`,
      );
    this.storageSize ??= storageSize;
    this.databases.push(database);
  }
}
