"""The sources that each of the longer checks is about. A check that is not named here runs for every release."""

SERVER, INTERNAL, TOOLS = "src/internal/Netcd.Server", "src/internal/Netcd", "src/Netcd.Ctl/Tools"
RUNTIME = ("global.json", "src/NativeProgram.props", "Directory.Packages.props")
STORE = (f"{INTERNAL}.Mvcc/", f"{INTERNAL}.Disk/")
SERVING = (f"{INTERNAL}.Api.V3/", f"{INTERNAL}.Http/")
BACKUP = (f"{SERVER}/Backup/", f"{INTERNAL}.S3/", f"{INTERNAL}.AzureBlobs/", f"{TOOLS}/Archive/", f"{TOOLS}/Past/",
          f"{TOOLS}/Recovery/")
AGENT = (f"{INTERNAL}.Agent/", "src/Netcd/Agent/")
STARTS = (f"{SERVER}/Startup/", f"{SERVER}/Storage/", "src/Netcd/StatefulSets/", "src/Netcd/Rejoining/")

_FOLDERS = {
    "alerts": ("packaging/monitoring/", f"{INTERNAL}.Api/Metrics/", f"{SERVER}/Metrics/", f"{SERVER}/Counters/", f"{TOOLS}/Diagnosis/"),
    "backup": (*STORE, *BACKUP, *AGENT),
    "client-runtimes": ("src/Netcd.Client", "src/Netcd.Extensions.", "src/Netcd.Embedded/", "src/internal/SharedSource/", "proto/"),
    "disasters": (*BACKUP, *STARTS, f"{INTERNAL}.Disk/", f"{INTERNAL}.Raft/", f"{SERVER}/Membership/", f"{SERVER}/Repair/"),
    "etcd-e2e": (*SERVING, f"{INTERNAL}.Api/", f"{INTERNAL}.Host/", "src/Netcd/Flags/", "src/Netcd/Configuration/", "src/Netcd/Tls/",
                 "src/Netcd.Ctl/CommandLine/", "src/Netcd.Ctl/Connections/", "src/Netcd.Ctl/V2/", "src/Netcd.Ctl/V3/"),
    "full": (f"{INTERNAL}.Mvcc/", f"{SERVER}/Quotas/"),
    "kubernetes-soak": (*STORE, *SERVING, f"{SERVER}/Memory/", f"{SERVER}/Snapshots/"),
    "large-backup": (*STORE, *BACKUP),
    "node": (*STARTS, "src/Netcd/Hosting/", "packaging/chart/templates/", "packaging/chart/values", "packaging/container/",
             "packaging/debian/", "packaging/netcd.service", "packaging/netcd.default", "eng/build/image.sh"),
    "soak": (*STORE, *SERVING, f"{SERVER}/", f"{INTERNAL}.Api/", f"{INTERNAL}.Platform/", f"{INTERNAL}.Raft/", f"{INTERNAL}.Store.V2/",
             f"{INTERNAL}.Transport/"),
    "undo": (*AGENT, f"{SERVER}/Backup/", f"{INTERNAL}.Kubernetes/",
             *(f"{TOOLS}/{folder}/" for folder in ("Kubernetes", "Past", "Reading", "Subtrees", "Trial", "Undo"))),
    "wine": (f"{INTERNAL}.Platform/", f"{INTERNAL}.Disk/", "src/Netcd/Hosting/", "src/Netcd/Logging/", "src/Netcd/Tls/"),
}
SUBJECTS = {name: (*folders, *RUNTIME) for name, folders in _FOLDERS.items()}
