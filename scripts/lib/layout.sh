# shellcheck shell=sh
# Builds target/layout/tamada: the program with its own Java, from which packages, images and installations are made.

. "$root/scripts/lib/dist.sh"

layout=$root/target/layout/tamada

pom_property() { sed -n "s|.*<$1>\(.*\)</$1>|\1|p" "$root/pom.xml"; }

# All files get the same timestamp as the entries of the jars.
source_date_epoch() { date --date="$(pom_property project.build.outputTimestamp)" +%s; }

build_layout() {
    shipping=yes
    require_tools unzip jq
    build
    SOURCE_DATE_EPOCH=$(source_date_epoch)
    export SOURCE_DATE_EPOCH
    now=$(stamp src/main)-$(cd "$root" && checksum packaging LICENSE)
    [ "$(cat "$layout.stamp" 2>/dev/null)" != "$now" ] || return 0
    say "bundling the program with its Java runtime"
    rm -rf "$root/target/layout"
    "$root/packaging/layout" "$(readlink -f "$dist")" "$java_home" "$layout"
    train "$layout"
    echo "$now" >"$layout.stamp"
}
