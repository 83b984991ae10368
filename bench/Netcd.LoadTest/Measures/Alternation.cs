namespace Netcd.LoadTest.Measures;

/// <summary>Measures two servers alternately, so that drift in machine speed affects both.</summary>
internal static class Alternation
{
    private const int Pairs = 3;

    public static List<(T Without, T With)> Run<T>(Func<T> without, Func<T> with) =>
        [.. Enumerable.Range(start: 0, Pairs).Select(pair => pair % 2 == 0 ? (without(), with()) : Swap(with(), without()))];

    public static double Median<T>(this List<T> pairs, Converter<T, double> value) => WorkloadComparison.Median(pairs.ConvertAll(value));

    private static (T, T) Swap<T>(T first, T second) => (second, first);
}
