// The types of egregore.h, which documents them. A C bool is a byte here, which keeps every struct blittable.
#pragma warning disable CS0649 // The other side of the boundary assigns these fields.

using System.Text;

namespace Egregore.Interop;

internal enum MessageKind
{
    Row = 1,
    Event,
    Answer,
    Chat,
    Notice,
    Module,
    ModuleFailure,
    ModuleEvent,
    Cancelled,
}

/// <summary>A list, or the bytes of a string.</summary>
internal unsafe struct CList
{
    public nint Items;
    public nuint Count;

    public Span<T> AsSpan<T>()
        where T : unmanaged
    {
        if (Items == 0 && Count > 0)
            throw new ArgumentException("A list or string is not empty, but its pointer is null.");
        if (Count > (nuint)(Arena.SizeBytesMax / sizeof(T)))
            throw new ArgumentException($"A list or string cannot have {Count} items.");
        return new Span<T>((void*)Items, (int)Count);
    }

    public string ToText() => Count == 0 ? "" : Encoding.UTF8.GetString(AsSpan<byte>());

    public T[] ToArray<TNative, T>(Func<TNative, T> read)
        where TNative : unmanaged
    {
        var items = AsSpan<TNative>();
        var array = new T[items.Length];
        for (var i = 0; i < array.Length; i++)
            array[i] = read(items[i]);
        return array;
    }
}

internal struct CPeer
{
    public ulong High;
    public ulong Low;
}

internal struct CPosition
{
    public double X;
    public double Y;
    public double Z;
}

internal struct COptions
{
    public nint Server;
    public nint Name;
    public nint Room;
    public nint KeyFile;
    public nint Token;
    public nint ModulesFolder;
    public nint Party;
    public nint LoadSlot;
    public CList LoadFile;
    public int PartySize;
    public int Seats;
    public byte CreatePublic;
    public byte CreatePrivate;
    public byte Match;
    public byte Spectate;
    public byte RelayOnly;
    public byte HideAddress;
    public byte LinkWithStrangers;
}

internal struct CPlayer
{
    public CPeer Id;
    public CPosition Position;
    public CList Name;
    public nint State;
    public nint Input;
}

internal struct CMessage
{
    public CPeer Peer;
    public ulong Call;
    public CList Text;
    public nint Before;
    public nint Value;
    public int Size;
    public MessageKind Kind;
    public int Index;
    public Status Status;
}

internal struct CSeat
{
    public CPeer Id;
    public CList Refusal;
    public int Number;
    public byte IsJoined;
}

internal struct CSave
{
    public long Id;
    public long SavedAtMs;
    public CList Title;
    public int Slot;
}

internal struct CFrame
{
    public CPeer Self;
    public double TimeMs;
    public CList Room;
    public CList Players;
    public CList Messages;
    public int DirectLinks;
    public byte IsLive;
}

internal struct CEntry
{
    public CPeer Player;
    public double Score;
    public CList Name;
    public CList Key;
    public int Rank;
}

internal struct CLeaderboard
{
    public CList Top;
    public CList Around;
    public nint Own;
    public int Count;
    public byte IsLoaded;
}

internal struct CRoom
{
    public CList Name;
    public nint Listing;
    public int Players;
    public int PlayersMax;
    public int Spectators;
    public int SpectatorsMax;
    public byte IsLocked;
}
