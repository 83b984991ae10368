using System.Text;

namespace Netcd.Configuration;

/// <summary>The text of --help.</summary>
internal static class HelpText
{
    private const string Usage = """
        Usage:

          netcd [flags]
            Start a server.

          netcd config [flags]
            Show the settings in effect, and where each comes from.

          netcd check [flags]
            Report whether netcd can replace the etcd that runs with these flags. Changes nothing.

          netcd backup-agent [flags]
            Write the continuous backup of an etcd cluster, as its client.

          netcd gateway start [flags]
            Forward TCP connections to the members of a cluster.

          netcd service [flags]
            Start a server as a Windows service.

          netcd --version
            Show the version.

          netcd -h | --help
            Show every flag with its default.

        """;

    private const string Introduction = """
        netcd is a key-value store, replicated with Raft, that serves etcd's v2 and v3 APIs and uses etcd's data directory.

        A flag can be written -name value, --name value or --name=value; a boolean flag is enabled by its name alone or with
        --name=true, and disabled with --name=false. Each flag can also be set in the environment: ETCD_ and its name in
        capitals, with _ for -, such as ETCD_DATA_DIR. The command line wins; an empty variable is treated as unset.

        """;

    private const string Epilogue = """
        Signals:
          SIGTERM and SIGINT stop the server gracefully; a second signal stops it immediately.

        Exit codes:
          0 after --help, --version and the removal of the member from its cluster, 1 if the server cannot start or has to stop,
          2 if a flag cannot be read. netcd check exits with 0 if the member can be swapped, 1 if not, and 3 if the check is incomplete.

        An etcd flag that netcd does not implement is logged as having no effect. If ignoring it could do harm,
        netcd rejects it unless it has its default value.

        """;

    /// <summary>Generates the full help from the flag definitions, so that it cannot get out of date.</summary>
    public static string Full()
    {
        var text = new StringBuilder().Append(Introduction).Append('\n').Append(Usage).Append('\n');
        foreach (var section in EtcdFlags.Sections)
        {
            text.Append(section.Title).Append(":\n");
            foreach (var flag in section.Flags)
            {
                text.Append("  ").Append(flag).Append(" '").Append(flag.DefaultText).Append("'\n    ")
                    .Append(flag.Help).Append('\n');
            }

            text.Append('\n');
        }

        return text.Append(Epilogue).ToString();
    }
}
