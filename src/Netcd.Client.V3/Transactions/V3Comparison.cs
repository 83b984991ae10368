namespace Netcd.Client.V3.Transactions;

/// <summary>How the stored field must relate to the given one.</summary>
public enum V3Comparison
{
    /// <summary>The stored field is equal.</summary>
    Equal = 0,

    /// <summary>The stored field is greater.</summary>
    Greater = 1,

    /// <summary>The stored field is less.</summary>
    Less = 2,

    /// <summary>The stored field differs.</summary>
    NotEqual = 3,
}
