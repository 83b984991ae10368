"""The images that the node has: netcd's, the last release's, the real etcd, and one for the sandboxes of pods."""

import json
import os
import re
import subprocess
from pathlib import Path

from machine import ETCD, ETCD_VERSION, REPOSITORY

REGISTRY = "registry.example.com"
LAST_RELEASE = Path(os.environ["NETCD_LAST_RELEASE"])
VERSION: str = re.findall(r"^appVersion: (.*)", (REPOSITORY / "packaging/chart/Chart.yaml").read_text(), re.M)[0]
ETCD_IMAGE = f"{REGISTRY}/upstream/etcd:{ETCD_VERSION}-0"


def write_images(archive: Path, work: Path) -> None:
    """Writes one archive, so that the images share their layers. The names are those of the manual."""
    subprocess.run(["sh", "-ec", f"""
        skopeo copy --quiet oci-archive:{os.environ['NETCD_IMAGE_ARCHIVE']} oci:images:netcd
        skopeo copy --quiet oci-archive:{LAST_RELEASE}/image.tar oci:images:last
        umoci insert --image images:netcd --tag etcd {ETCD}/etcd /usr/local/bin/etcd
        echo 'int pause(void); int main(void) {{ return pause(); }}' | gcc -static -x c -o pause -
        umoci new --image images:pause && umoci insert --image images:pause pause /pause
        umoci config --image images:pause --config.entrypoint /pause
        umoci gc --layout images"""], cwd=work, check=True)
    names = {
        "netcd": [f"{REGISTRY}/netcd:{VERSION}", f"{REGISTRY}/netcd/etcd:3.6.14-1"],
        "last": [f"{REGISTRY}/netcd:last"],
        "etcd": [ETCD_IMAGE],
        "pause": [f"{REGISTRY}/pause:1"],
    }
    path = work / "images/index.json"
    index = json.loads(path.read_text())
    index["manifests"] = [entry | {"annotations": {"io.containerd.image.name": name}}
                          for entry in index["manifests"] for name in names[entry["annotations"]["org.opencontainers.image.ref.name"]]]
    path.write_text(json.dumps(index))
    subprocess.run(["tar", "--create", "--file", archive, "--directory", work / "images", "."], check=True)
