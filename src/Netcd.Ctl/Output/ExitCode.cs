namespace Netcd.Ctl.Output;

/// <summary>etcdctl's exit codes, which scripts depend on.</summary>
internal static class ExitCode
{
    public const int Success = 0;
    public const int BadArguments = 1;
    public const int BadConnection = 2;
    public const int NoSuchTopic = 3;
    public const int ServerError = 4;
    public const int ClusterNotHealthy = 5;

    /// <summary>Of <c>diff --exit-code</c>. No error of that command has it.</summary>
    public const int Differs = 5;
}
