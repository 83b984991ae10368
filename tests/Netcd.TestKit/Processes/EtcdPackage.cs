using System.Reflection;

namespace Netcd.TestKit.Processes;

/// <summary>Copies of the programs under test as in the drop-in package for an etcd release. Deleted when disposed.</summary>
public sealed class EtcdPackage : IDisposable
{
    private const string Script = """
        set -e
        for name in etcd etcdctl etcdutl; do
            [ $name = etcd ] && from=$3 || from=$4
            mkdir "$5/$name"
            stamped=$name
            if [ -e "${from%/*}/Netcd.Server.dll" ]; then # Not a native file.
                stamped=Netcd.Server.dll
                ln -s "${from%/*}"/* "$5/$name"
                cp --remove-destination "${from%/*}/$stamped" "$from.dll" "$5/$name"
            fi
            cp "$from" "$5/$name/$name"
            "$1" "$2" "$5/$name/$stamped"
        done
        """;

    private readonly TemporaryDirectory _folder = new();

    /// <param name="tests">The assembly that names the programs.</param>
    /// <param name="version">3.5, 3.6 or 3.7, with or without a patch release.</param>
    public EtcdPackage(Assembly tests, string version)
    {
        // A child process copies them. If this one had them open for writing, a child that starts meanwhile would make exec fail.
        ChildProcess.Succeed(
            Installed.Find("bash"), "-c", Script, "bash", ServerProgram.InRepository("eng/build/stamp.sh"), version,
            ServerProgram.Netcd(tests).Path, ServerProgram.Netcdctl(tests), _folder.Path);
        Server = new ServerProgram($"netcd as etcd {version}", _folder.Child("etcd/etcd"), Arguments: []);
    }

    public ServerProgram Server { get; }

    public string Etcdctl => _folder.Child("etcdctl/etcdctl");

    public string Etcdutl => _folder.Child("etcdutl/etcdutl");

    public void Dispose() => _folder.Dispose();
}
