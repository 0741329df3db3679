# shellcheck shell=sh
# Writes the signed apt and rpm repositories in the current directory. Requires `url`, `key`, which is a fingerprint, and
# `work`, which is a temporary directory.

sign() { gpg --batch --armor --digest-algo SHA512 --local-user "$key" "$@"; }

# Signs every .rpm below a directory.
sign_rpms() {
    find "$1" -name '*.rpm' -exec rpmsign --addsign --define "__gpg $(command -v gpg)" --define "_gpg_name $key" \
        --define '_gpg_digest_algo sha512' {} + >"$work/rpmsign.log" 2>&1 || die 1 "rpmsign has failed: $(cat "$work/rpmsign.log")"
}

# tamada.sources contains the key, so that apt needs only this file, and trusts the key only for this repository.
write_client_files() {
    gpg --batch --armor --export-options export-minimal --export "$key" >"$work/tamada.asc"
    mv "$work/tamada.asc" .
    cat >tamada.sources <<SOURCES
Types: deb
URIs: $url/apt
Suites: stable
Components: main
Signed-By:
$(sed 's/^$/./; s/^/ /' tamada.asc)
SOURCES
    cat >tamada.repo <<REPO
[tamada]
name=Tamada
baseurl=$url/rpm/\$basearch
enabled=1
gpgcheck=1
repo_gpgcheck=1
gpgkey=$url/tamada.asc
REPO
}

# A client or a cache may still have an earlier InRelease or repomd.xml. The indexes are therefore named by their checksums,
# and the earlier ones are kept. They are written to an empty directory first, so that nothing else is signed.
index_apt() (
    suite=$(mktemp -d "$work/suite.XXXXXX")
    mkdir -p apt/pool/main apt/dists/stable
    cd apt || exit
    for architecture in amd64 arm64; do
        directory=$suite/main/binary-$architecture
        mkdir -p "$directory/by-hash/SHA256" "$directory/by-hash/SHA512"
        apt-ftparchive --arch $architecture -o APT::FTPArchive::MD5=false -o APT::FTPArchive::SHA1=false packages pool >"$directory/Packages"
        gzip -9n --keep "$directory/Packages"
        for bits in 256 512; do
            cp "$directory/Packages.gz" "$directory/by-hash/SHA$bits/$("sha${bits}sum" <"$directory/Packages.gz" | cut -d' ' -f1)"
        done
    done
    field=APT::FTPArchive::Release
    apt-ftparchive -o $field::Origin=Tamada -o $field::Label=Tamada -o $field::Suite=stable -o $field::Codename=stable \
        -o $field::Components=main -o "$field::Architectures=amd64 arm64" -o $field::Acquire-By-Hash=yes release "$suite" >"$work/Release"
    sign --clearsign <"$work/Release" >"$suite/InRelease"
    cp -R --remove-destination "$suite"/* dists/stable
)

index_rpm() {
    for repository in rpm/x86_64 rpm/aarch64; do
        index=$(mktemp -d "$work/index.XXXXXX")
        mkdir -p $repository
        createrepo_c --quiet --no-database --general-compress-type gz --outputdir "$index" $repository
        sign --detach-sign <"$index/repodata/repomd.xml" >"$index/repodata/repomd.xml.asc"
        cp -R --remove-destination "$index/repodata" $repository
    done
}
