using Netcd.Store.Tree;

namespace Netcd.Store;

/// <summary>The tree at one index. A reader fetches it atomically and then walks it without a lock.</summary>
internal sealed record StoreState(DirectoryNode Root, ulong Index);
