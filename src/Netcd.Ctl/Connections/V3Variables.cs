using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>Sets the global flags of a v3 command from their <c>ETCDCTL_*</c> variables.</summary>
internal static class V3Variables
{
    private const string Prefix = "ETCDCTL_";

    /// <summary>The variables that belong to no flag.</summary>
    private static readonly string[] Others = ["ETCDCTL_API", "ETCDCTL_WATCH_KEY", "ETCDCTL_WATCH_RANGE_END"];

    /// <exception cref="CommandException">A variable is invalid, or its flag is given too.</exception>
    public static void Apply(Invocation call)
    {
        var flags = call.Global;
        foreach (var flag in flags.Definitions)
        {
            var variable = NameOf(flag.Name);
            if (flags.IsGiven(flag.Name) && call.Variables.ContainsKey(variable))
            {
                throw V3Exit.Error(
                    V3Exit.Failure,
                    $"conflicting environment variable is shadowed by corresponding command-line flag: unset {variable} or omit "
                        + $"--{flag.Name}");
            }

            var source = NamesOf(flag).FirstOrDefault(name => call.Variable(name).Length > 0);
            if (!flags.IsGiven(flag.Name) && source is not null && PosixFlagParser.Set(flags, flag, ValueOf(source)) is { } problem)
            {
                throw V3Exit.Error(V3Exit.Failure, $"{source}: {problem}");
            }
        }

        var known = flags.Definitions.SelectMany(NamesOf).Concat(Others);
        foreach (var unknown in call.Variables.Keys.Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)).Except(known))
        {
            V3Session.Warn(call, "unrecognized environment variable", "environment-variable", unknown);
        }

        if (flags.Switch("debug"))
        {
            var shown = flags.Definitions.Except(V3GlobalFlags.Extra).Where(flag => !flag.IsOfEtcd36 || flags.Text(flag.Name).Length > 0);
            foreach (var flag in shown.OrderBy(flag => flag.Name, StringComparer.Ordinal))
            {
                call.Console.Errors.WriteLine($"{NameOf(flag.Name)}={V3HelpPages.ValueText(flag, Redact(flag, flags.Text(flag.Name)))}");
            }
        }

        string ValueOf(string name) =>
            name is "ETCDCTL_USER" or "ETCDCTL_USERNAME" or "ETCDCTL_PASSWORD" ? Credentials.ReadVariable(call, name) : call.Variable(name);
    }

    private static string Redact(CommandFlag flag, string value) => flag.Name switch
    {
        "password" or "auth-jwt-token" when value.Length > 0 => "***",
        "user" when value.Split(':') is [var name, _, ..] => $"{name}:***",
        _ => value,
    };

    private static string NameOf(string flag) => Prefix + flag.Replace('-', '_').ToUpperInvariant();

    private static IEnumerable<string> NamesOf(CommandFlag flag) =>
        FlagAliases.OfV3Commands.Where(alias => alias.Value == flag.Name && alias.Key.Length > 1).Select(alias => NameOf(alias.Key))
            .Prepend(NameOf(flag.Name));
}
