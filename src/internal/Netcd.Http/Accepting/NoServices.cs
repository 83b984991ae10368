namespace Netcd.Http.Accepting;

/// <summary>Lets Kestrel run without dependency injection: it asks for optional services only.</summary>
internal sealed class NoServices : IServiceProvider
{
    public object? GetService(Type serviceType) => null;
}
