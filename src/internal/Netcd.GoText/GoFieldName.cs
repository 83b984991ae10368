namespace Netcd.GoText;

/// <summary>Compares JSON field names as Go's decoder does.</summary>
public static class GoFieldName
{
    /// <summary>
    /// Case-folds a name. Covers ASCII and the two non-ASCII characters that fold to an ASCII letter: the long s and the Kelvin sign.
    /// </summary>
    public static string Fold(string name) => string.Create(name.Length, name, static (folded, given) =>
    {
        for (var i = 0; i < given.Length; i++)
        {
            folded[i] = given[i] switch
            {
                '\u017f' => 's',
                '\u212a' => 'k',
                >= 'A' and <= 'Z' => (char)(given[i] | 0x20),
                _ => given[i],
            };
        }
    });
}
