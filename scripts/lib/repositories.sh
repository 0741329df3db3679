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

index_apt() (
    suite=dists/stable
    rm -rf "apt/$suite"
    mkdir -p apt/pool/main
    cd apt || exit
    for architecture in amd64 arm64; do
        index=$suite/main/binary-$architecture/Packages
        mkdir -p "${index%/*}"
        apt-ftparchive --arch $architecture -o APT::FTPArchive::MD5=false -o APT::FTPArchive::SHA1=false packages pool >"$index"
        gzip -9n --keep "$index"
    done
    field=APT::FTPArchive::Release
    apt-ftparchive -o $field::Origin=Tamada -o $field::Label=Tamada -o $field::Suite=stable -o $field::Codename=stable \
        -o $field::Components=main -o "$field::Architectures=amd64 arm64" release $suite >"$work/Release"
    sign --clearsign <"$work/Release" >$suite/InRelease
)

index_rpm() {
    for repository in rpm/x86_64 rpm/aarch64; do
        rm -rf $repository/repodata $repository/.repodata
        mkdir -p $repository
        createrepo_c --quiet --no-database --general-compress-type gz $repository
        sign --detach-sign <$repository/repodata/repomd.xml >$repository/repodata/repomd.xml.asc
    done
}
