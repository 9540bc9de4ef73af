# shellcheck shell=sh
# The checksums cover the whole release, a signature verifies, and the SBOM lists the runtime and the libraries that are shipped.
cp -r /packages/release /tmp
cd /tmp/release || exit
sha256sum --check --strict SHA256SUMS
for suffix in deb rpm tar.gz cdx.json; do grep "\.$suffix$" SHA256SUMS; done

export GNUPGHOME=/tmp/keys
mkdir -m 700 $GNUPGHOME
gpg --batch --passphrase '' --quick-generate-key 'Test key' ed25519 sign
/packages/checksums . 'Test key'
cmp SHA256SUMS /packages/release/SHA256SUMS
gpg --verify SHA256SUMS.asc SHA256SUMS
sed -i 1d SHA256SUMS
if gpg --verify SHA256SUMS.asc SHA256SUMS; then exit 1; fi
if /packages/checksums . 'Missing key'; then exit 1; fi
[ ! -e SHA256SUMS.asc ]

tar --strip-components=1 -xf understudy-*.tar.gz
sbom() { jq --exit-status --raw-output "$1" understudy-*.cdx.json; }
bin/understudy --version | grep -Fx "Understudy $(sbom .metadata.component.version)"
runtime/bin/java --version | grep -F "(build $(sbom '.components[] | select(.name == "openjdk") | .version'))"
sbom '.components[] | select(.name == "protobuf-java")'
sbom '[.components[] | select(.group == "io.grpc")] == []'
sbom '[.components[] | select(.licenses | not) | .name] == []'
sbom '[.dependencies[].dependsOn[]?] - [.components[]."bom-ref"] == []'
# Only Maven's components have hashes. Those with a classifier are native libraries, which are shipped unpacked.
sbom '.components[] | select(.hashes and (.purl | contains("classifier=") | not)) | "lib/\(.name)-\(.version).jar"' | sort > listed
printf '%s\n' lib/*.jar | sort | diff listed -
