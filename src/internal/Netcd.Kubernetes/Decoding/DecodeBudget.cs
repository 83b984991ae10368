namespace Netcd.Kubernetes.Decoding;

/// <summary>A value is within the rules of its format, but would take too much stack or memory.</summary>
internal sealed class DecodeLimitException(string message) : Exception(message);

/// <summary>Limits what one value may cost. Indentation alone can make the text of a value hundreds of times larger.</summary>
internal sealed class DecodeBudget
{
    public const int DepthMax = 200;
    public const string TooLarge = "too large to show";

    private const int NodeCost = 64;
    private const long CostMax = 32_000_000;

    private long _cost;

    public static void RequireDepth(int depth)
    {
        if (depth > DepthMax)
        {
            throw new DecodeLimitException($"nested more than {DepthMax} levels deep");
        }
    }

    /// <summary>Accounts for a node of the tree, and its line.</summary>
    public void AddNode(int depth)
    {
        RequireDepth(depth);
        Add(NodeCost + (2 * depth));
    }

    /// <summary>Accounts for a text, in which each blank may begin a line.</summary>
    public string AddText(string text, int depth)
    {
        Add(text.Length + (2L * depth * (text.AsSpan().Count(' ') + text.AsSpan().Count('\n'))));
        return text;
    }

    private void Add(long cost)
    {
        if ((_cost += cost) > CostMax)
        {
            throw new DecodeLimitException(TooLarge);
        }
    }
}
