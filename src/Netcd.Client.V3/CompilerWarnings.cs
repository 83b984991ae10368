namespace Netcd.Client.V3;

/// <summary>The warnings of overloads that exist only to catch a likely mistake. Each does what the call would do without it.</summary>
internal static class CompilerWarnings
{
    public const string OneKeyId = "NETCD001";

    public const string OneKey =
        "A string is one key, so this finds no keys below it. Pass V3KeyRange.Prefix(text), or V3KeyRange.Of(text) for the one key.";

    public const string NoTtlId = "NETCD002";

    public const string NoTtl =
        "This number is a lease ID, not a TTL. Use PutWithTtlAsync or GrantLeaseAsync. For no lease, leave the number out.";
}
