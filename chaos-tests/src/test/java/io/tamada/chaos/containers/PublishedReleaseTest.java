package io.tamada.chaos.containers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Launched;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Publishes a small earlier release and the packages of this checkout with a temporary key, and
/// uses the result through a web server.
@Shipped
@Thorough
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class PublishedReleaseTest {

    private static final String EARLIER = "0.0.2";
    private static final String APT = "DEBIAN_FRONTEND=noninteractive apt-get --yes ";
    private static final String INSTALL = APT + "install --no-install-recommends ";
    private static final String DNF = "dnf --assumeyes --releasever=9 ";
    private static final String WHICH_COMMAND = "readlink -f /usr/bin/tamada";

    private Path work;
    private BridgeWebServer server;
    private String url = "";
    private String version = "";

    @BeforeAll
    void publish(@TempDir Path directory) throws IOException {
        work = directory;
        server = new BridgeWebServer(Files.createDirectory(work.resolve("www")));
        url = server.url();
        version = shell("sed -n 's/^version: //p' \"$checkout/charts/tamada/Chart.yaml\"");
        shell(SmallCheckout.script(work.resolve("small")));
        shell(
                """
                mkdir -m 700 "$GNUPGHOME"
                gpg --batch --passphrase '' --quick-generate-key release@example.com rsa3072 sign
                gpg --batch --passphrase '' --quick-generate-key other@example.com ed25519 sign
                gpg --batch --passphrase '' --cert-digest-algo SHA1 --quick-generate-key old@example.com rsa2048 sign
                small/packaging/release 0.0.1
                test -z "$(ls www)"
                small/packaging/release 0.0.2 $options --output www
                grep created: www/charts/index.yaml >first-release-date
                sha256sum www/apt/dists/*/*/*/by-hash/*/* www/rpm/*/repodata/*-* >first-indexes
                git -C small grep --quiet tamada:0.0.2 v0.0.2 -- docs/README.md
                "$checkout/packaging/upload" "$PWD/www" $options "$checkout/target/packages"
                """);
    }

    @AfterAll
    void stop() {
        shell("gpgconf --kill gpg-agent");
        server.close();
    }

    @Test
    void aptInstallsTheCommandAndANodeInEitherOrder() throws IOException {
        try (BareMachine machine = BareMachine.boot("apt", "trixie", "curl", null)) {
            machine.run(
                    "curl -fsSO --output-dir /etc/apt/sources.list.d " + url + "/tamada.sources");
            aptRefusesChangedFiles(machine);
            machine.run(INSTALL + "tamada-cli=" + EARLIER);

            machine.run(INSTALL + "tamada-cli");
            assertThat(machine.run("tamada --version")).contains(version);
            assertThat(machine.run("dpkg-query --show; systemctl list-unit-files"))
                    .doesNotContain("postgres", "etcd", "haproxy", "tamada.service", "tamada-add");
            assertThat(machine.peek("tamada setup --yes; echo exit $?"))
                    .contains("install the package tamada", "exit 2");

            machine.run(INSTALL + "tamada pgbackrest");
            assertThat(machine.run(WHICH_COMMAND)).startsWith("/usr/lib/tamada/");
            machine.run("chown postgres /mnt/backup && tamada setup --yes --backup-to /mnt/backup");
            machine.await("tamada backup status", "Restorable: +from");
            assertThat(machine.peek("systemctl is-active pgbackrest")).startsWith("inactive");
            String started = machine.sql("SELECT pg_postmaster_start_time()");
            machine.run(APT + "purge tamada-cli && tamada list && " + INSTALL + "tamada-cli");
            assertThat(machine.run(WHICH_COMMAND)).startsWith("/usr/lib/tamada/");
            assertThat(machine.run("/usr/lib/tamada-cli/bin/tamada list")).contains("Leader");
            assertThat(machine.sql("SELECT pg_postmaster_start_time()")).isEqualTo(started);

            machine.run(APT + "purge tamada");
            assertThat(machine.run(WHICH_COMMAND)).startsWith("/usr/lib/tamada-cli/");
            machine.run(APT + "purge tamada-cli");
            assertThat(machine.run("find /usr -name '*tamada*'")).isEmpty();

            machine.run("dpkg --add-architecture arm64 && " + updateOnlyTamada());
            assertThat(machine.run("apt-get download tamada-cli:arm64")).contains(EARLIER);
        }
    }

    private void aptRefusesChangedFiles(BareMachine machine) throws IOException {
        String update = updateOnlyTamada() + "; echo exit $?";
        whileChanged(
                "apt/dists/stable/InRelease",
                text -> text.replace("Label: Tamada", "Label: Changed"),
                () -> assertThat(machine.run(update)).contains("is not signed", "exit 100"));
        String index = "apt/dists/stable/main/binary-amd64/";
        String checksum = shell("sha512sum <www/" + index + "Packages.gz | cut -c-128");
        whileChanged(
                index + "by-hash/SHA512/" + checksum,
                PublishedReleaseTest::changeLastByte,
                () -> assertThat(machine.run(update)).contains("Hash Sum mismatch", "exit 100"));
        machine.run(APT + "update --error-on=any");
        whileChanged(
                "apt/pool/main/tamada-cli_0.0.2_" + shell("dpkg --print-architecture") + ".deb",
                PublishedReleaseTest::changeLastByte,
                () ->
                        assertThat(machine.peek(INSTALL + "tamada-cli=0.0.2; echo exit $?"))
                                .contains("Hash Sum mismatch", "exit 100"));
    }

    private static String updateOnlyTamada() {
        return APT
                + "update --no-list-cleanup -o Dir::Etc::SourceParts=-"
                + " -o Dir::Etc::SourceList=sources.list.d/tamada.sources";
    }

    /// Debian has dnf, but none of the packages that the `.rpm` requires. One package provides
    /// their names.
    @Test
    void dnfVerifiesAndInstallsTheCommandAndANodeInEitherOrder() throws IOException {
        try (BareMachine machine = BareMachine.boot("dnf", "trixie", "curl dnf rpm", null)) {
            machine.write(
                    "/system.spec",
                    """
                    Name: system
                    Version: 1
                    Release: 1
                    Summary: system
                    License: none
                    Provides: glibc = 2.99, /bin/sh, libstdc++, zlib, coreutils
                    Provides: openssl, postgresql-server, util-linux, findutils, diffutils
                    %description
                    %files
                    """);
            machine.run(
                    "rpmbuild --quiet -bb /system.spec && %s install ~/rpmbuild/RPMS/*/*.rpm"
                            .formatted(DNF));
            machine.run(
                    "curl -fsSO --create-dirs --output-dir /etc/yum.repos.d %s/tamada.repo"
                            .formatted(url));
            String repository = "rpm/" + shell("uname -m");
            whileChanged(
                    repository + "/repodata/repomd.xml",
                    text -> text.replace("<revision>", "<revision>1"),
                    () ->
                            assertThat(machine.peek(DNF + "install tamada-cli; echo exit $?"))
                                    .contains("repomd.xml GPG signature verification", "exit 1"));

            assertThat(machine.run(DNF + "install tamada-cli-" + EARLIER))
                    .contains("Key imported successfully");
            machine.run(DNF + "upgrade tamada-cli");
            assertThat(machine.run("tamada --version")).contains(version);
            machine.run(DNF + "install tamada");
            assertThat(machine.run(WHICH_COMMAND)).startsWith("/usr/lib/tamada/");
            machine.run(DNF + "remove tamada-cli && " + DNF + "install tamada-cli");
            assertThat(machine.run("rpm -q tamada >/dev/null && " + WHICH_COMMAND))
                    .startsWith("/usr/lib/tamada/");
            assertThat(machine.peek(DNF + "--assumeno install tamada-patroni"))
                    .containsPattern("tamada-patroni +noarch");
            machine.run(DNF + "remove tamada");
            assertThat(machine.run(WHICH_COMMAND)).startsWith("/usr/lib/tamada-cli/");
            machine.run(DNF + "remove tamada-cli");
            assertThat(machine.run("find /usr -name '*tamada*'")).isEmpty();

            assertThat(machine.run(DNF + "--forcearch=aarch64 repoquery"))
                    .contains("tamada-cli-0:0.0.2-1.aarch64");
        }
    }

    @Test
    void helmPullsEachChartAndTheChartNamesTheImage() {
        shell("helm repo add tamada $url/charts && helm pull tamada/tamada --version " + EARLIER);
        assertThat(shell("helm pull tamada/tamada && helm template tamada-" + version + ".tgz"))
                .contains("image: \"registry.example.com/tamada:" + version + "\"");
    }

    /// A cache may still serve the `InRelease` or the `repomd.xml` that names them.
    @Test
    void theIndexesOfTheEarlierReleaseAreKept() {
        assertThat(shell("sha256sum --check first-indexes")).contains("by-hash", "primary.xml");
    }

    @Test
    void eachChartKeepsItsReleaseDate() {
        assertThat(shell("grep created: www/charts/index.yaml").lines().map(String::strip))
                .hasSize(2)
                .contains(shell("cat first-release-date"));
    }

    @Test
    void anInterruptedUploadCanBeRepeated() throws IOException {
        Files.writeString(
                Files.createDirectory(work.resolve("failing")).resolve("rclone"),
                """
                #!/bin/sh
                echo >>calls && [ "$(wc -l <calls)" -le "$LIMIT" ] && PATH=${PATH#*:} exec rclone "$@"
                """);
        // The first two calls of rclone precede the upload. The sixth uploads SHA256SUMS, and the
        // seventh its signature.
        shell(
                """
                chmod +x failing/rclone
                upload() { small/packaging/upload "$PWD/interrupted" $options small/target/packages; }
                for limit in 3 4 5 6 7; do
                    rm -rf interrupted calls
                    if (export LIMIT=$limit PATH="$PWD/failing:$PATH" && upload); then exit 1; fi
                    upload
                    (cd interrupted && gpg --verify SHA256SUMS.asc SHA256SUMS && sha256sum --check SHA256SUMS)
                    test -z "$(find interrupted -name 'SHA256SUMS.*.asc')"
                done
                """);
    }

    @Test
    void theSignedChecksumsCoverEveryDownload() {
        assertThat(
                        shell(
                                """
                                gpg --dearmor <www/tamada.asc >public.gpg && cd www
                                gpg --no-default-keyring --keyring "$OLDPWD/public.gpg" --verify SHA256SUMS.asc SHA256SUMS
                                sha256sum --check SHA256SUMS
                                """))
                .contains(".tar.gz: OK", ".sbom.json: OK", "_all.deb: OK", ".noarch.rpm: OK")
                .contains("charts/tamada-0.0.2.tgz: OK");
    }

    @Test
    void theBillOfMaterialsHasTheChecksumsOfTheShippedArchives() {
        List<String> shipped =
                shell(
                                """
                                tar -xf www/tamada-*.tar.gz --wildcards 'tamada/lib/*.jar'
                                rm tamada/lib/tamada-cli-*.jar && sha256sum tamada/lib/* | cut -c-64
                                """)
                        .lines()
                        .toList();
        String described =
                """
                jq -r '.components[] | select(.purl | endswith("type=pom") | not)
                    | .hashes[] | select(.alg == "SHA-256").content' www/*.sbom.json
                """;
        assertThat(shell(described).lines())
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(shipped);
    }

    @Test
    void theManualIsSearchableAndNeedsNoOtherSite() throws IOException {
        Files.writeString(
                work.resolve("search.cjs"),
                """
                const [executablePath, url] = process.argv.slice(2);
                require("playwright-core").chromium.launch({ executablePath }).then(async (browser) => {
                  const page = await browser.newPage();
                  page.setDefaultTimeout(180000);
                  page.on("request", (request) => request.url().startsWith(url) || console.log(request.url()));
                  await page.goto(url + "/manual/index.html");
                  await page.getByPlaceholder("Search").click();
                  await page.getByText("Type to start searching").waitFor();
                  await page.keyboard.type("wraparound");
                  await page.locator(".md-search-result__link[href*='health-checks']").first().click();
                  await page.waitForURL(/health-checks/);
                  console.log(await page.title());
                  await browser.close();
                });
                """);
        assertThat(
                        shell(
                                """
                                export NODE_PATH="$checkout/dashboard/node_modules"
                                [ -d "$NODE_PATH/playwright-core" ] || npm ci --silent --prefix "$checkout/dashboard"
                                node search.cjs "$(command -v chromium)" $url
                                """))
                .matches("Watch for wraparound.* - Tamada");
        assertThat(shell("grep -rhoE '<(script|link|img) [^>]*>' www/manual --include='*.html'"))
                .contains("<script")
                .doesNotContainPattern("(src|href)=\"(https?:)?//");
        assertThat(Files.readString(work.resolve("www/manual/how-to/install.html")))
                .contains("href=\"../source/SECURITY.html#what-each-port-exposes\"")
                .containsPattern("(?s)<li>\\s*<p>On each of the other nodes[^\n]*\n\\s*<pre");
        assertThat(work.resolve("www/manual/source/packaging/tamada.service.html"))
                .content()
                .contains("KillMode=process");
    }

    @Test
    void aBrokenLinkFailsTheManual() {
        assertThat(
                        shell(
                                """
                                git clone -q small broken && cd broken && echo secret >untracked
                                echo '[a](lost.md) [b](README.md#lost) [c](../lost.yaml) [d](../untracked)' >>docs/README.md
                                packaging/site/build site || echo exit $?
                                """))
                .contains("'lost.md'", "#lost'", "'../lost.yaml'", "'../untracked'", "exit 1");
    }

    @Test
    void badParametersAndChangedFilesAreRefusedAndNothingIsChanged() throws IOException {
        String state = "git -C small status -s; git -C small tag; find www -printf '%p %T@\n'";
        String publish = "small/packaging/publish $options --output www ";
        String packages = "small/target/packages";
        String before = shell(state);

        refuses("small/packaging/release 0.0.3 --url $url", "--image (", "--key (", "--output (");
        refuses(publish + "--url ftp://example.com --check", "--url is invalid");
        refuses(publish + "--image registry.example.com/tamada:1 --check", "without a tag");
        refuses(publish + "--key nobody@example.com --check", "exactly one");
        refuses(publish + "--key example.com --check", "exactly one");
        refuses(publish + "--key other@example.com --check", "found another key");
        refuses(publish + "--key other@example.com --output new --check", "expected RSA");
        refuses(publish + "--key old@example.com --output new --check", "with SHA-1");
        refuses(publish + "--output small --check", "found other files");
        refuses(publish, "no directory of packages");
        refuses(publish + "small", "no SHA256SUMS");
        refuses(publish + "\"$checkout/target/packages\"", "the version of this checkout, 0.0.2");
        refuses(
                "(cd small && ./tamada package \"$PWD/../rebuilt\") >/dev/null && "
                        + publish
                        + "rebuilt",
                "other contents in the published");
        assertThat(shell(state)).isEqualTo(before);

        whileChanged(
                "rpm/aarch64/tamada-cli-0.0.2.aarch64.rpm",
                PublishedReleaseTest::changeLastByte,
                () -> refuses(publish + packages, "changed or missing"));
        whileChanged(
                "SHA256SUMS",
                text -> text.substring(text.indexOf('\n') + 1),
                () -> refuses(publish + packages, "no valid signature"));
        shell("cp rebuilt/tamada-cli_0.0.2_arm64.deb www/apt/pool/unknown_arm64.deb");
        refuses(publish + packages, "unknown_arm64.deb");
        shell("rm www/apt/pool/unknown_arm64.deb");
    }

    @Test
    void repeatingAnEarlierReleaseKeepsThePackagesAndTheNewestManual() {
        String state = "cat www/SHA256SUMS www/manual/index.html";
        String before = shell(state);

        shell("small/packaging/publish $options --output www small/target/packages");

        assertThat(shell(state)).isEqualTo(before).contains("The Tamada manual");
    }

    private void refuses(String command, String... message) {
        assertThat(shell(command + " || echo exit $?")).contains(message).endsWith("exit 2");
    }

    private void whileChanged(String file, UnaryOperator<String> change, Runnable check)
            throws IOException {
        Path path = work.resolve("www").resolve(file);
        String original = Files.readString(path, ISO_8859_1);
        Files.writeString(path, change.apply(original), ISO_8859_1);
        try {
            check.run();
        } finally {
            Files.writeString(path, original, ISO_8859_1);
        }
    }

    private static String changeLastByte(String bytes) {
        int last = bytes.length() - 1;
        return bytes.substring(0, last) + (char) (bytes.charAt(last) ^ 1);
    }

    /// Runs a script on this machine, with a key ring and a Helm configuration of the test's own.
    private String shell(String script) {
        String environment =
                """
                checkout=$0 url=$1 options="--url $1 --image registry.example.com/tamada --key release@example.com"
                address=${url#*//}
                export GNUPGHOME="$PWD/keys" HELM_CONFIG_HOME="$PWD/helm" HELM_CACHE_HOME="$PWD/helm" \\
                    PATH="$PWD/bin:$PATH" NO_PROXY="${address%:*},${NO_PROXY:-}"
                """;
        String checkout = String.valueOf(AgentProgram.launcher().getParent());
        return Launched.run(
                        Launched.As.CALLER,
                        work,
                        Duration.ofMinutes(10),
                        List.of("sh", "-ec", environment + script, checkout, url))
                .strip();
    }
}
