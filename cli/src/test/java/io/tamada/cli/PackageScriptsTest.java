package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the maintainer scripts of the Debian package in a temporary root directory, with a
/// `systemctl` that only records its arguments.
class PackageScriptsTest {

    private static final Path PACKAGING = Path.of("../packaging").toAbsolutePath();

    @TempDir Path root;

    @BeforeEach
    void makeMachine() throws IOException {
        Files.createDirectories(root.resolve("run/systemd/system"));
        write("usr/lib/tamada/libexec/package-hook", "#!/bin/sh\n");
        write(
                "bin/systemctl",
                """
                #!/bin/sh
                case $1 in
                show) cat "$DPKG_ROOT/$4" ;;
                *) echo "systemctl $*" ;;
                esac
                """);
    }

    private void write(String file, String text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private String run(String script, String action) throws IOException {
        return ShortCommand.run(
                List.of(
                        "env",
                        "DPKG_ROOT=" + root,
                        "PATH=" + root + "/bin:/usr/bin:/bin",
                        "sh",
                        PACKAGING + "/deb/" + script,
                        action),
                "");
    }

    @ParameterizedTest
    @CsvSource({
        "install, inactive, '', false, true",
        "install, inactive, disabled, false, true",
        "install, inactive, disabled, true, false",
        "install, inactive, enabled, false, false",
        "install, active, disabled, false, false",
        "install, '', '', false, false",
        "upgrade, inactive, disabled, false, false"
    })
    void etcdIsDisabledOnlyIfItWasUnusedBeforeTheFirstInstallation(
            String action, String active, String enabled, boolean hasData, boolean isDisabled)
            throws IOException {
        write("ActiveState", active);
        write("UnitFileState", enabled);
        if (hasData) {
            write("var/lib/etcd/default/member", "");
        }

        run("preinst", action);

        assertThat(run("postinst", "configure").contains("disable --now etcd.service"))
                .isEqualTo(isDisabled);
        assertThat(run("postinst", "configure")).isEmpty();
    }

    @Test
    void aPurgeDoesNotAdviseStartingTheDistributionsEmptyServer() throws IOException {
        write("etc/postgresql/17/main/start.conf", "# auto or manual\nmanual\n");
        write("etc/tamada/tamada.yml", "");

        assertThat(run("postrm", "purge"))
                .contains("the data directories were kept")
                .doesNotContain("postgresql@");
        assertThat(run("postrm", "upgrade")).doesNotContain("were kept");
    }

    /// needrestart evaluates its configuration as Perl, and matches the keys against unit names.
    @Test
    void needrestartSkipsTheUnitsOfNodes() throws IOException {
        String skipped =
                """
                use strict; my %nrconf = (override_rc => {qr(^dbus) => 0});
                eval do { local (@ARGV, $/) = shift; <> }; die $@ if $@;
                for my $unit (@ARGV) {
                    print "$unit\\n" if grep { $unit =~ /$_/ && !$nrconf{override_rc}{$_} } keys %{$nrconf{override_rc}};
                }\
                """;

        String output =
                ShortCommand.run(
                        List.of(
                                "env",
                                "LC_ALL=C",
                                "perl",
                                "-e",
                                skipped,
                                PACKAGING + "/needrestart.conf",
                                "dbus.service",
                                "tamada.service",
                                "tamada@17-main.service",
                                "tamada-haproxy.service"),
                        "");

        assertThat(output.lines())
                .containsExactly("dbus.service", "tamada.service", "tamada@17-main.service");
    }
}
