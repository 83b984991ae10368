namespace Netcd.Extensions.Configuration;

/// <summary>The options that the provider has for both APIs.</summary>
internal interface IProviderOptions
{
    bool Optional { get; }

    /// <summary>Whether a missing v2 directory or an invalid value fails the start too.</summary>
    bool IsStrict { get; }

    bool ReloadOnChange { get; }

    TimeSpan LoadTimeout { get; }

    ValueFormat Format { get; }

    string? LastGoodFile { get; }

    Action<Exception>? OnError { get; }
}
