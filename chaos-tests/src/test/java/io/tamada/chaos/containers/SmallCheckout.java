package io.tamada.chaos.containers;

import io.tamada.chaos.cluster.AgentProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A checkout with the real scripts of a release, a manual of one page, and a launcher that builds
/// small packages for both architectures in a second.
final class SmallCheckout {

    /// `./tamada package [DIRECTORY]` writes the packages for the version in `pom.xml`.
    private static final String LAUNCHER =
            """
            #!/bin/sh
            set -eu
            [ "$1" = package ] || exit 0
            version=$(sed 's/<[^>]*>//g' pom.xml) packages=${2:-$PWD/target/packages}
            rm -rf "$packages" target/deb && mkdir -p "$packages" target/deb/DEBIAN
            for architecture in amd64:x86_64 arm64:aarch64; do
                printf '%s\\n' 'Package: tamada-cli' "Version: $version" "Architecture: ${architecture%:*}" \\
                    'Maintainer: test' "Description: built by process $$" >target/deb/DEBIAN/control
                dpkg-deb --root-owner-group --build target/deb "$packages" >/dev/null
                printf '%s\\n' 'Name: tamada-cli' "Version: $version" 'Release: 1' "Summary: built by process $$" \\
                    'License: none' %description %files >target/small.spec
                rpmbuild --quiet -bb --target "${architecture#*:}" --define "_topdir $PWD/target/rpm" \\
                    --define "_rpmdir $packages" --define '_build_name_fmt %%{NAME}-%%{VERSION}.%%{ARCH}.rpm' target/small.spec
            done
            cd "$packages" && sha256sum -- *.deb *.rpm >SHA256SUMS
            """;

    private SmallCheckout() {}

    /// Returns a shell script that creates the checkout in `directory`, and a directory `bin` next
    /// to it. That one has a `docker` that leaves the tags of this machine's images alone.
    static String script(Path directory) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("tamada"), LAUNCHER);
        return """
        cd '%1$s' && mkdir .ci charts docs ../bin
        cp -R '%2$s/packaging' '%2$s/scripts' '%2$s/.gitignore' . && cp -RL '%2$s/charts/tamada' charts
        printf '#!/bin/sh\\n[ "$1" = tag ] || exec %%s "$@"\\n' "$(command -v docker)" >../bin/docker
        echo '#!/bin/sh' >.ci/complete && chmod +x tamada .ci/complete ../bin/docker
        echo '<revision>0.0.1</revision>' >pom.xml && echo '# A small manual of tamada:0.0.1' >docs/README.md
        git init -q && git config user.name test && git config user.email test@example.com
        git add -A && git commit -qm test
        """
                .formatted(directory, AgentProgram.launcher().getParent());
    }
}
